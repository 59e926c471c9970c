{{/* The rules for which values.schema.json cannot give a clear message. */}}
{{- define "kvorum.checkValues" -}}
  {{- range $port, $tls := .Values.tls -}}
    {{- if and $tls.secretName $tls.issuerRef -}}
      {{- fail (printf "tls.%s: set either secretName or issuerRef, not both" $port) -}}
    {{- end -}}
    {{- if and $tls.extraDnsNames (not $tls.issuerRef) -}}
      {{- fail (printf "tls.%s: extraDnsNames needs issuerRef" $port) -}}
    {{- end -}}
  {{- end -}}
  {{- include "kvorum.checkBackup" (default dict .Values.backup) -}}
  {{- if and (default dict .Values.admissionPolicy).enabled (semverCompare "<1.34.0-0" .Capabilities.KubeVersion.Version) -}}
    {{- fail "admissionPolicy needs Kubernetes 1.34 or newer" -}}
  {{- end -}}
  {{- $prefixes := dict -}}
  {{- range .Values.quotas -}}
    {{- $hex := hasKey . "prefix" | ternary (printf "%x" (get . "prefix")) (get . "prefix-hex" | lower) -}}
    {{- if hasKey $prefixes $hex -}}
      {{- fail (printf "quotas: the prefix of %s has two quotas" (toJson .)) -}}
    {{- end -}}
    {{- if gt (len $hex) 512 -}}
      {{- fail "quotas: a prefix is longer than 256 bytes" -}}
    {{- end -}}
    {{- $_ := set $prefixes $hex true -}}
  {{- end -}}
  {{- range $label, $_ := include "kvorum.selector" . | fromYaml -}}
    {{- if hasKey (default dict $.Values.podLabels) $label -}}
      {{- fail (printf "podLabels: the chart controls %s" $label) -}}
    {{- end -}}
  {{- end -}}
  {{- if hasKey (default dict .Values.podAnnotations) "kvorum.dev/force-new-cluster" -}}
    {{- fail "podAnnotations: kvorum.dev/force-new-cluster would make a separate cluster of each pod" -}}
  {{- end -}}
  {{- $reserved := list "--config-file" "--force-new-cluster" "--initial-cluster-state" "--read-replica" -}}
  {{- range include "kvorum.flags" . | fromYamlArray | concat $reserved -}}
    {{- $flag := splitList "=" . | first -}}
    {{- range $.Values.extraArgs -}}
      {{- if eq $flag (splitList "=" . | first) -}}
        {{- fail (printf "extraArgs: the chart controls %s" $flag) -}}
      {{- end -}}
    {{- end -}}
    {{- range $.Values.extraEnv -}}
      {{- if eq .name ($flag | replace "--" "ETCD_" | replace "-" "_" | upper) -}}
        {{- fail (printf "extraEnv: the chart controls %s" .name) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/* Compares the values with the running release. Under `helm template`, lookup finds nothing. */}}
{{- define "kvorum.checkUpgrade" -}}
  {{- $selector := include "kvorum.selector" . | fromYaml -}}
  {{- $replicaSelector := include "kvorum.selector" (merge (dict "IsReadReplica" true) .) | fromYaml -}}
  {{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items -}}
    {{- if deepEqual .spec.selector.matchLabels $selector -}}
      {{- include "kvorum.checkIdentity" (list $ .) -}}
      {{- include "kvorum.checkQuorum" (list $ .) -}}
    {{- else if deepEqual .spec.selector.matchLabels $replicaSelector -}}
      {{- include "kvorum.checkReadReplicas" (list $ .) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/* Takes the context and the running StatefulSet. */}}
{{- define "kvorum.checkIdentity" -}}
  {{- $flags := include "kvorum.flags" (first .) | fromYamlArray -}}
  {{- range (first (last .).spec.template.spec.containers).args -}}
    {{- if and (regexMatch "^--(data-dir|initial-advertise-peer-urls)=" .) (not (has . $flags)) -}}
      {{- fail (print "peer TLS, clusterDomain, fullnameOverride and persistence.directory cannot change: "
          "the members run with " .) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/* Takes the context and the running StatefulSet. */}}
{{- define "kvorum.checkQuorum" -}}
  {{- $values := (first .).Values -}}
  {{- $set := last . -}}
  {{- $old := int $set.spec.replicas -}}
  {{- $new := int $values.replicas -}}
  {{- $ready := list -}}
  {{- range $ordinal := until $old -}}
    {{- $pod := lookup "v1" "Pod" $set.metadata.namespace (printf "%s-%d" $set.metadata.name $ordinal) -}}
    {{- range dig "status" "conditions" list $pod -}}
      {{- if and (eq .type "Ready") (eq .status "True") (not $pod.metadata.deletionTimestamp) -}}
        {{- $ready = append $ready $ordinal -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
  {{- if and (lt $new $old) (or (ne (int $values.confirmScaleDownTo) $new) (ge (int (last $ready)) $new)) -}}
    {{- fail (print "scaling down removes no members, and can cost the quorum. Run `etcdctl member remove` for "
        $set.metadata.name "-" $new " and all higher pods, wait until these pods are not ready, "
        "and set confirmScaleDownTo=" $new) -}}
  {{- end -}}
  {{- /* With parallel pod management, a rolling update does not wait for pods with lower ordinals. */ -}}
  {{- if and $ready (ge (int (last $ready)) (len $ready)) -}}
    {{- fail (print "only the pods " $ready " of " $set.metadata.name " are ready, so a restart could cost the quorum. "
        "Wait for the other pods, or set upgradeChecks=false") -}}
  {{- end -}}
{{- end -}}

{{/* Takes the context and the running StatefulSet of the read replicas. */}}
{{- define "kvorum.checkReadReplicas" -}}
  {{- $set := last . -}}
  {{- range $ordinal := untilStep (int (first .).Values.readReplicas) (int $set.spec.replicas) 1 -}}
    {{- $name := printf "%s-%d" $set.metadata.name $ordinal -}}
    {{- range dig "status" "conditions" list (lookup "v1" "Pod" $set.metadata.namespace $name) -}}
      {{- if and (eq .type "Ready") (eq .status "True") -}}
        {{- fail (print "scaling down removes no members. Run `etcdctl member remove` for " $name
            " and all higher pods, and wait until these pods are not ready") -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
