{{- /* The read replicas get the same objects as the voters, under other names and with another selector. */ -}}
{{- if include "kvorum.hasReadReplicas" . }}
{{- range list "statefulSet" "services" "networkPolicy" "podDisruptionBudget" "serviceMonitor" }}
---
{{ include (print "kvorum." .) (merge (dict "IsReadReplica" true) $) }}
{{- end }}
{{- end }}
