{{/* The templates take the `backup` values, which --reuse-values omits for a release of an older chart. */}}

{{- define "kvorum.backupFlags" -}}
{{- if .url }}
- {{ print "--backup-url=" .url | quote }}
{{- if .keySecretName }}
- --backup-key-file=/etc/etcd/backup-key/key
{{- end }}
{{- if .autoRestore }}
- --backup-auto-restore
{{- end }}
{{- range $name, $value := pick . "interval" "snapshotInterval" "retention" "retentionCount" }}
- --backup-{{ kebabcase $name }}={{ kindIs "string" $value | ternary $value (int64 $value) }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "kvorum.checkBackup" -}}
  {{- $url := default "" .url -}}
  {{- if and .keySecretName (not $url) -}}
    {{- fail "backup.keySecretName needs backup.url" -}}
  {{- end -}}
  {{- if and .autoRestore (not $url) -}}
    {{- fail "backup.autoRestore needs backup.url" -}}
  {{- end -}}
  {{- range $name := list "credentialsSecretName" "caConfigMapName" "serviceAccountName" "serviceAccountAnnotations" -}}
    {{- if and (get $ $name) (not (hasPrefix "s3://" $url)) -}}
      {{- fail (printf "backup.%s needs a backup.url with s3://" $name) -}}
    {{- end -}}
  {{- end -}}
  {{- if and .serviceAccountName .serviceAccountAnnotations -}}
    {{- fail "backup: set either serviceAccountName or serviceAccountAnnotations, not both" -}}
  {{- end -}}
  {{- if and (hasPrefix "file://" $url) (not .claimName) -}}
    {{- fail "a backup.url with file:// needs backup.claimName, a claim that all pods share" -}}
  {{- end -}}
  {{- if and .claimName (not (regexMatch "^file:/backup(/|$)" (clean $url))) -}}
    {{- fail "with backup.claimName, backup.url must be file:///backup or a directory below it" -}}
  {{- end -}}
{{- end -}}
