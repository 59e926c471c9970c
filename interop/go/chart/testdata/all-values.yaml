replicas: 7
image:
  repository: team/kvorum
  digest: sha256:0000000000000000000000000000000000000000000000000000000000000000
  pullSecrets: ["1"]
tls:
  client:
    issuerRef: {name: ca, kind: ClusterIssuer, group: cert-manager.io}
    extraDnsNames: ["*.store.test"]
    requireCertificate: false
  peer: {secretName: "2"}
persistence: {size: 50Gi, storageClass: "3"}
quotaBackendBytes: 8589934592
autoCompaction: {mode: revision, retention: 10000000}
extraArgs: [--log-level=warn]
extraEnv: [{name: KVORUM_MEMORY, value: 3g}]
extraVolumes: [{name: jwt, secret: {secretName: jwt}}]
extraVolumeMounts: [{name: jwt, mountPath: /etc/etcd/jwt}]
resources: {limits: {cpu: 2, memory: 4Gi}}
spread: {zones: required, nodes: required}
nodeSelector: {disk: ssd}
nodeAffinity:
  requiredDuringSchedulingIgnoredDuringExecution:
    nodeSelectorTerms: [{matchExpressions: [{key: spot, operator: DoesNotExist}]}]
tolerations: [{key: dedicated, operator: Exists}]
priorityClassName: system-cluster-critical
podLabels: {team: "4"}
podAnnotations: {note: "a: b"}
podSecurityContext: {runAsUser: null, runAsGroup: null, fsGroup: 1000660000}
service: {type: LoadBalancer, annotations: {internal: "true"}}
networkPolicy:
  clientsFrom: [{podSelector: {}}]
  metricsFrom: [{namespaceSelector: {matchLabels: {team: monitoring}}}]
serviceMonitor: {enabled: true, labels: {release: prometheus}}
backup:
  autoRestore: true
  url: s3://bucket/prefix?endpoint=https://127.0.0.1:9000&region=test&path-style=true
  credentialsSecretName: "5"
  keySecretName: "6"
  caConfigMapName: "7"
  serviceAccountAnnotations: {role: backup}
  interval: 500ms
  snapshotInterval: 1h30m
  retention: 0
  retentionCount: 10000000
quotas:
  - {prefix: "/a: <b> #/", bytes: 1.5Gi, keys: 10000000}
  - {prefix-hex: 00ff, bytes: 5000000000, history: true, warn-only: true}
