{{- include "kvorum.checkValues" . -}}
{{- if and .Release.IsUpgrade .Values.upgradeChecks -}}
  {{- include "kvorum.checkUpgrade" . -}}
{{- end -}}
{{- include "kvorum.statefulSet" . }}

{{- define "kvorum.statefulSet" -}}
{{- $name := include "kvorum.name" . -}}
{{- $selector := include "kvorum.selector" . | fromYaml -}}
{{- $backup := default dict .Values.backup -}}
{{- /* `etcdctl cluster` can make the read replicas voters. */ -}}
{{- $mayVote := or (not .IsReadReplica) .Values.clusterCommands -}}
{{- $secrets := dict -}}
{{- range $port, $tls := .Values.tls -}}
  {{- if eq (include "kvorum.scheme" $tls) "https" -}}
    {{- $_ := set $secrets $port ($tls.secretName | default (printf "%s-%s-tls" $name $port)) -}}
  {{- end -}}
{{- end -}}
{{- /* Voters that were placed without a least number of zones have their volumes there, and must be able to return. */ -}}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- $wasPlaced := false -}}
{{- range dig "spec" "template" "spec" "topologySpreadConstraints" list $running -}}
  {{- $wasPlaced = and (eq .whenUnsatisfiable "DoNotSchedule") (not .minDomains) -}}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "kvorum.metadata" (list . "") | nindent 2 }}
spec:
  {{- if .IsReadReplica }}
  replicas: {{ .Values.readReplicas }}
  # A removed member would stay out of the cluster on its old volume.
  persistentVolumeClaimRetentionPolicy: {whenScaled: Delete, whenDeleted: Retain}
  {{- else }}
  replicas: {{ .Values.replicas }}
  {{- end }}
  serviceName: {{ include "kvorum.setName" . }}-members
  # No member becomes ready without the others.
  podManagementPolicy: Parallel
  {{- if not $mayVote }}
  minReadySeconds: {{ int .Values.minReadySeconds }}
  {{- else if (default dict .Values.admissionPolicy).enabled }}
  # The controller then repeats a refused deletion soon after a pod has become ready, and not only after its backoff.
  minReadySeconds: 2
  {{- end }}
  selector:
    matchLabels: {{- toYaml $selector | nindent 6 }}
  template:
    metadata:
      labels: {{- merge dict $selector (default dict .Values.podLabels) | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- if or $backup.serviceAccountName $backup.serviceAccountAnnotations }}
      serviceAccountName: {{ $backup.serviceAccountName | default $name | quote }}
      {{- end }}
      automountServiceAccountToken: false
      # A service named "etcd" would set ETCD_* variables.
      enableServiceLinks: false
      securityContext: {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ quote . }}
        {{- end }}
      {{- end }}
      {{- range $field, $value := pick .Values "nodeSelector" "tolerations" "priorityClassName" }}
      {{- with $value }}
      {{ $field }}: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ eq .Values.spread.zones "required" | ternary "DoNotSchedule" "ScheduleAnyway" }}
          {{- if and (eq .Values.spread.zones "required") (not .IsReadReplica) (not $wasPlaced) }}
          # The skew counts only zones that have nodes. With fewer than three, one zone would get a majority.
          minDomains: 3
          {{- end }}
          labelSelector:
            matchLabels: {{- toYaml $selector | nindent 14 }}
      affinity:
        {{- with .Values.nodeAffinity }}
        nodeAffinity: {{- toYaml . | nindent 10 }}
        {{- end }}
        {{- $sameNode := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $selector) }}
        podAntiAffinity:
          {{- if eq .Values.spread.nodes "required" }}
          requiredDuringSchedulingIgnoredDuringExecution: {{- list $sameNode | toYaml | nindent 12 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: {{- toYaml $sameNode | nindent 16 }}
          {{- end }}
      containers:
        - name: etcd
          {{- with .Values.image }}
          {{- if .digest }}
          image: "{{ .repository }}@{{ .digest }}"
          {{- else }}
          image: "{{ .repository }}:{{ .tag | default $.Chart.AppVersion }}"
          {{- end }}
          imagePullPolicy: {{ .pullPolicy }}
          {{- end }}
          command: [etcd]
          args:
            {{- include "kvorum.flags" . | nindent 12 }}
            {{- range .Values.extraArgs }}
            {{- if not (and $.IsReadReplica (hasPrefix "--leader-priority=" .)) }}
            - {{ quote . }}
            {{- end }}
            {{- end }}
          {{- with $backup.credentialsSecretName }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: INITIAL_CLUSTER
              valueFrom:
                configMapKeyRef: {name: {{ $name }}-members, key: initial-cluster}
            # Empty, unless an operator annotates one pod to recover from a lost quorum.
            - name: ETCD_FORCE_NEW_CLUSTER
              valueFrom:
                fieldRef: {fieldPath: "metadata.annotations['kvorum.dev/force-new-cluster']"}
            {{- if $secrets.client }}
            # For `kubectl exec POD -- etcdctl`.
            - {name: ETCDCTL_ENDPOINTS, value: "https://$(POD_NAME).{{ include "kvorum.domain" . }}:2379"}
            - {name: ETCDCTL_CACERT, value: /etc/etcd/client/ca.crt}
            - {name: ETCDCTL_CERT, value: /etc/etcd/client/tls.crt}
            - {name: ETCDCTL_KEY, value: /etc/etcd/client/tls.key}
            {{- end }}
            {{- if $backup.caConfigMapName }}
            - {name: AWS_CA_BUNDLE, value: /etc/etcd/backup-ca/ca.crt}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: metrics, containerPort: 2381}
          # /livez also succeeds without a quorum, and while the member waits to enter the cluster.
          startupProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 900
          livenessProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 8
          # /readyz fails on a learner, unless it is a read replica.
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            {{- if $mayVote }}
            # The next voter may stop only when all members can resolve this pod's new address. A disruption budget
            # ignores the StatefulSet's minReadySeconds, and so does an update of parallel pods before Kubernetes 1.34.
            initialDelaySeconds: {{ int .Values.minReadySeconds }}
            {{- end }}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 3
          resources: {{- toYaml .Values.resources | nindent 12 }}
          {{- if semverCompare ">=1.27.0-0" .Capabilities.KubeVersion.Version }}
          # The member sizes its heap and its threads at its start.
          resizePolicy:
            - {resourceName: cpu, restartPolicy: RestartContainer}
            - {resourceName: memory, restartPolicy: RestartContainer}
          {{- end }}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - {name: data, mountPath: /var/lib/etcd}
            - {name: tmp, mountPath: /tmp}
            {{- range $port, $_ := $secrets }}
            - {name: {{ $port }}-tls, mountPath: /etc/etcd/{{ $port }}, readOnly: true}
            {{- end }}
            {{- if kindIs "slice" .Values.quotas }}
            - {name: quotas, mountPath: /etc/etcd/quotas, readOnly: true}
            {{- end }}
            {{- if $backup.claimName }}
            - {name: backup, mountPath: /backup}
            {{- end }}
            {{- if $backup.keySecretName }}
            - {name: backup-key, mountPath: /etc/etcd/backup-key, readOnly: true}
            {{- end }}
            {{- if $backup.caConfigMapName }}
            - {name: backup-ca, mountPath: /etc/etcd/backup-ca, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- range $port, $secret := $secrets }}
        - name: {{ $port }}-tls
          secret: {secretName: {{ quote $secret }}, defaultMode: 288} # 0440
        {{- end }}
        {{- if kindIs "slice" .Values.quotas }}
        - name: quotas
          configMap: {name: {{ $name }}-quotas}
        {{- end }}
        {{- with $backup.claimName }}
        - name: backup
          persistentVolumeClaim: {claimName: {{ quote . }}}
        {{- end }}
        {{- with $backup.keySecretName }}
        - name: backup-key
          secret: {secretName: {{ quote . }}, defaultMode: 288, items: [{key: key, path: key}]}
        {{- end }}
        {{- with $backup.caConfigMapName }}
        - name: backup-ca
          configMap: {name: {{ quote . }}, items: [{key: ca.crt, path: ca.crt}]}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
{{- end }}
