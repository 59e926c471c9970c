{{- include "kvorum.services" . }}

{{- define "kvorum.services" -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "kvorum.metadata" (list . "") | nindent 2 }}
  {{- with and (not .IsReadReplica) .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ if .IsReadReplica }}ClusterIP{{ else }}{{ .Values.service.type }}{{ end }}
  {{- if and (not .IsReadReplica) (eq (int .Values.replicas) 1) }}
  # The only member serves long before its first readiness probe.
  publishNotReadyAddresses: true
  {{- end }}
  selector: {{- include "kvorum.selector" . | nindent 4 }}
  ports:
    - {name: client, port: 2379, targetPort: client}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "kvorum.metadata" (list . "-members") | nindent 2 }}
    app.kubernetes.io/component: members
spec:
  clusterIP: None
  # The members must find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {{- include "kvorum.selector" . | nindent 4 }}
  ports:
    - {name: client, port: 2379, targetPort: client}
    - {name: peer, port: 2380, targetPort: peer}
    - {name: metrics, port: 2381, targetPort: metrics}
{{- end }}
