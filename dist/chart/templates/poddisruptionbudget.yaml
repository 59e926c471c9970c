{{- include "kvorum.podDisruptionBudget" . }}

{{- define "kvorum.podDisruptionBudget" -}}
{{- if .Values.podDisruptionBudget.enabled -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "kvorum.metadata" (list . "") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "kvorum.selector" . | nindent 6 }}
{{- end }}
{{- end }}
