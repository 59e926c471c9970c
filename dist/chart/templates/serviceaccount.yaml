{{- with (default dict .Values.backup).serviceAccountAnnotations -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "kvorum.metadata" (list $ "") | nindent 2 }}
  annotations: {{- toYaml . | nindent 4 }}
automountServiceAccountToken: false
{{- end }}
