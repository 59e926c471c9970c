{{- include "kvorum.networkPolicy" . }}

{{- define "kvorum.networkPolicy" -}}
{{- if .Values.networkPolicy.enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "kvorum.metadata" (list . "") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "kvorum.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 2379}, {port: 2380}]
      from:
        - podSelector:
            matchLabels: {{- include "kvorum.selector" (omit . "IsReadReplica") | nindent 14 }}
        {{- if include "kvorum.hasReadReplicas" . }}
        - podSelector:
            matchLabels: {{- include "kvorum.selector" (merge (dict "IsReadReplica" true) .) | nindent 14 }}
        {{- end }}
    - ports: [{port: 2379}]
      {{- with .Values.networkPolicy.clientsFrom }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    - ports: [{port: 2381}]
      {{- with .Values.networkPolicy.metricsFrom }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
{{- end }}
