{{/*
A service's name starts with a letter and has no dots. A StatefulSet with more than 52 characters cannot create pods.
A name that had to be changed ends with a hash, so that two releases do not get the same name.
*/}}
{{- define "kvorum.name" -}}
  {{- $name := contains .Chart.Name .Release.Name | ternary .Release.Name (print .Release.Name "-" .Chart.Name) -}}
  {{- if not (regexMatch "^[a-z][-a-z0-9]{0,51}$" $name) -}}
    {{- $valid := regexReplaceAll "[^a-z0-9]" (lower $name) "-" -}}
    {{- $name = printf "%.43s-%.8s" (regexReplaceAll "^[0-9]" $valid "k${0}") (sha256sum $name) -}}
  {{- end -}}
  {{- .Values.fullnameOverride | default $name -}}
{{- end -}}

{{/* Whether `readReplicas` is a number, which may be 0. */}}
{{- define "kvorum.hasReadReplicas" -}}
  {{- if not (kindIs "invalid" .Values.readReplicas) }}true{{ end -}}
{{- end -}}

{{/*
The name of the StatefulSet and of the client service. This template and the next three are about the read replicas if
the context has IsReadReplica, and otherwise about the voters.
*/}}
{{- define "kvorum.setName" -}}
  {{- $name := include "kvorum.name" . -}}
  {{- if .IsReadReplica -}}
    {{- gt (len $name) 44 | ternary (printf "%.35s-%.8s" $name (sha256sum $name)) $name }}-replica
  {{- else -}}
    {{- $name -}}
  {{- end -}}
{{- end -}}

{{/* The domain of the pods' DNS names. */}}
{{- define "kvorum.domain" -}}
  {{ include "kvorum.setName" . }}-members.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- define "kvorum.selector" -}}
app.kubernetes.io/name: {{ if .IsReadReplica }}"{{ .Chart.Name }}-replica"{{ else }}{{ quote .Chart.Name }}{{ end }}
app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end -}}

{{/* Takes the context and the suffix of the name. The labels come last, so that the caller can add more. */}}
{{- define "kvorum.metadata" -}}
{{- $top := first . -}}
name: {{ print (include "kvorum.setName" $top) (last .) | quote }}
namespace: {{ quote $top.Release.Namespace }}
labels:
  {{- include "kvorum.selector" $top | nindent 2 }}
  app.kubernetes.io/version: {{ quote $top.Chart.AppVersion }}
  app.kubernetes.io/managed-by: {{ quote $top.Release.Service }}
{{- end -}}

{{/* Takes tls.client or tls.peer. */}}
{{- define "kvorum.scheme" -}}
  http{{ if or .secretName .issuerRef }}s{{ end }}
{{- end -}}

{{- define "kvorum.initialCluster" -}}
  {{- range $ordinal := until (int .Values.replicas) -}}
    {{- $pod := printf "%s-%d" (include "kvorum.name" $) $ordinal -}}
    {{- if $ordinal }},{{ end -}}
    {{ $pod }}={{ include "kvorum.scheme" $.Values.tls.peer }}://{{ $pod }}.{{ include "kvorum.domain" $ }}:2380
  {{- end -}}
{{- end -}}
