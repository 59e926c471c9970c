{{/* The flags that the chart sets, as a YAML list. */}}
{{- define "kvorum.flags" -}}
{{- $client := include "kvorum.scheme" .Values.tls.client -}}
{{- $peer := include "kvorum.scheme" .Values.tls.peer -}}
{{- $domain := include "kvorum.domain" . -}}
{{- $retention := .Values.autoCompaction.retention -}}
- {{ if .IsReadReplica }}--read-replica{{ else }}--self-heal{{ end }}
{{- if .Values.clusterCommands }}
- --cluster-commands
{{- end }}
{{- if include "kvorum.hasReadReplicas" . }}
{{- /* The highest count and one voter that is being replaced, so that scaling restarts no member. */}}
- --max-learners=16
{{- end }}
- --name=$(POD_NAME)
- --data-dir=/var/lib/etcd/{{ .Values.persistence.directory }}
- --initial-cluster=$(INITIAL_CLUSTER)
- --initial-cluster-token={{ include "kvorum.name" . }}.{{ .Release.Namespace }}
- --listen-client-urls={{ $client }}://0.0.0.0:2379
- --listen-peer-urls={{ $peer }}://0.0.0.0:2380
- --listen-metrics-urls=http://0.0.0.0:2381
- --advertise-client-urls={{ $client }}://$(POD_NAME).{{ $domain }}:2379
- --initial-advertise-peer-urls={{ $peer }}://$(POD_NAME).{{ $domain }}:2380
- --quota-backend-bytes={{ int64 .Values.quotaBackendBytes }}
{{- if kindIs "slice" .Values.quotas }}
- --quota-file=/etc/etcd/quotas/quotas.yaml
{{- end }}
- --auto-compaction-mode={{ .Values.autoCompaction.mode }}
- --auto-compaction-retention={{ kindIs "string" $retention | ternary $retention (int64 $retention) }}
{{- $backup := default dict .Values.backup }}
{{- include "kvorum.backupFlags" (empty .IsReadReplica | ternary $backup (omit $backup "autoRestore")) }}
{{- if .Values.enableUi }}
- --enable-ui
{{- end }}
{{- if eq $client "https" }}
- --cert-file=/etc/etcd/client/tls.crt
- --key-file=/etc/etcd/client/tls.key
{{- if .Values.tls.client.requireCertificate }}
- --trusted-ca-file=/etc/etcd/client/ca.crt
- --client-cert-auth
{{- end }}
{{- end }}
{{- if eq $peer "https" }}
- --peer-cert-file=/etc/etcd/peer/tls.crt
- --peer-key-file=/etc/etcd/peer/tls.key
- --peer-trusted-ca-file=/etc/etcd/peer/ca.crt
- --peer-client-cert-auth
{{- /*
The check of a peer's address needs current PTR records, and accepts a client's certificate that has no names.
Instead, the certificate that all members share must be valid for the first member's name.
*/}}
- --peer-skip-client-san-verification
- --peer-cert-allowed-hostname={{ include "kvorum.name" . }}-0.{{ include "kvorum.domain" (omit . "IsReadReplica") }}
{{- end }}
{{- end -}}
