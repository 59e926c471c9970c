{{- $name := include "kvorum.name" . -}}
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
    - "*.{{ include "kvorum.domain" $ }}"
    {{- if eq $port "client" }}
    - "*.{{ $name }}-members.{{ $.Release.Namespace }}.svc"
    - "{{ $name }}.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}"
    - "{{ $name }}.{{ $.Release.Namespace }}.svc"
    - "{{ $name }}.{{ $.Release.Namespace }}"
    - "{{ $name }}"
    {{- range $tls.extraDnsNames }}
    - {{ quote . }}
    {{- end }}
    {{- end }}
{{- end }}
{{- end }}
