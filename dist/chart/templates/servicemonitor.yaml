{{- include "kvorum.serviceMonitor" . }}

{{- define "kvorum.serviceMonitor" -}}
{{- if .Values.serviceMonitor.enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- $metadata := include "kvorum.metadata" (list . "") | fromYaml }}
  {{- mergeOverwrite $metadata (pick .Values.serviceMonitor "labels") | toYaml | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "kvorum.selector" . | nindent 6 }}
      app.kubernetes.io/component: members
  endpoints:
    - port: metrics
      interval: {{ .Values.serviceMonitor.interval }}
      relabelings:
        # alerts.yml expects one job for each cluster, with "etcd" in its name.
        - {action: replace, targetLabel: job, replacement: etcd/{{ .Release.Namespace }}/{{ include "kvorum.name" . }}}
        # The address changes with each new pod.
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- end }}
