{{- $name := include "kvorum.name" . -}}
{{- $roles := list . -}}
{{- if include "kvorum.hasReadReplicas" . -}}
  {{- $roles = append $roles (merge (dict "IsReadReplica" true) .) -}}
{{- end -}}
{{- range $port, $tls := .Values.tls }}
{{- if $tls.issuerRef }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "kvorum.metadata" (list $ (print "-" $port)) | nindent 2 }}
spec:
  secretName: {{ $name }}-{{ $port }}-tls
  issuerRef: {{- toYaml $tls.issuerRef | nindent 4 }}
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  usages: [digital signature, server auth, client auth]
  # There is no common name, because etcd would take it for a user's name.
  subject:
    organizations: [kvorum]
  dnsNames:
    # With a wildcard, scaling needs no new certificate.
    {{- range $roles }}
    {{- $set := include "kvorum.setName" . }}
    - "*.{{ include "kvorum.domain" . }}"
    {{- if eq $port "client" }}
    - "*.{{ $set }}-members.{{ $.Release.Namespace }}.svc"
    - "{{ $set }}.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}"
    - "{{ $set }}.{{ $.Release.Namespace }}.svc"
    - "{{ $set }}.{{ $.Release.Namespace }}"
    - "{{ $set }}"
    {{- end }}
    {{- end }}
    {{- range $tls.extraDnsNames }}
    - {{ quote . }}
    {{- end }}
{{- end }}
{{- end }}
