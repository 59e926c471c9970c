{{- if kindIs "slice" .Values.quotas }}
# The quotas are not in the pod template, so a change restarts no member. The kubelet updates the mounted file.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "kvorum.metadata" (list . "-quotas") | nindent 2 }}
data:
  quotas.yaml: |
    quotas:{{ if not .Values.quotas }} []{{ end }}
      {{- range .Values.quotas }}
      - {{ toJson . }}
      {{- end }}
{{- end }}
