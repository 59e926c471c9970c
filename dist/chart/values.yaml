# The manual is docs/operating/kubernetes.md.

# The number of voting members: 1, 3, 5 or 7.
replicas: 3
# To lower `replicas`, remove the members with etcdctl first. Then set this value to the new number, too.
confirmScaleDownTo: 0
# The number of read replicas, from 0 to 15. They have their own service, and share all other values with the voters.
# The first number restarts the voters. Later changes do not. To lower it, remove the members with etcdctl first.
readReplicas: null
# Whether `helm upgrade` looks at the running pods, and refuses a change that could cost the quorum.
upgradeChecks: true

# The name of the StatefulSet and of the client service. By default, it is derived from the release name.
fullnameOverride: ""
clusterDomain: cluster.local

image:
  # The name that dist/image gives to the image.
  repository: localhost/kvorum
  # By default, the chart's appVersion.
  tag: ""
  # "sha256:…". It replaces the tag.
  digest: ""
  pullPolicy: IfNotPresent
  # Names of secrets.
  pullSecrets: []

# A port uses TLS if it has either a secret (with tls.crt, tls.key and ca.crt) or an issuer of cert-manager.
tls:
  client:
    secretName: ""
    # For example {name: my-ca, kind: ClusterIssuer}.
    issuerRef: {}
    # More names for the certificate that the issuer signs.
    extraDnsNames: []
    # Whether clients need a certificate of the CA in ca.crt.
    requireCertificate: true
  # Peer TLS cannot be turned on or off after the installation.
  peer:
    secretName: ""
    issuerRef: {}

# These values cannot change after the installation.
persistence:
  # Room for the database, a copy during defragmentation, the WAL, and data that was set aside.
  size: 10Gi
  # By default, the cluster's default class.
  storageClass: ""
  # The data directory within the volume.
  directory: data

quotaBackendBytes: 2147483648
# Quotas by prefix, as in the file of --quota-file: [{prefix: /app/, bytes: 512Mi, keys: 100000}].
# The first list restarts the members. Later changes do not, and neither does the empty list.
quotas: null
autoCompaction:
  # periodic or revision
  mode: periodic
  # A duration, or a number of revisions. 0 turns the compaction off.
  retention: 1h

# The continuous backup. It is off without a URL.
backup:
  # s3://BUCKET/PREFIX?endpoint=…&region=…&path-style=true, or file:///backup with claimName.
  url: ""
  # A secret whose entry `key` is the key file. Without it, the backup is not encrypted.
  keySecretName: ""
  # Whether the pods restore the backup by themselves after the loss of all volumes, and after a new installation.
  autoRestore: false
  interval: 2s
  snapshotInterval: 6h
  # How far back the backup reaches, such as 36h, 30d or 2w. With 0, only retentionCount applies.
  retention: 168h
  # Snapshots that are kept with their log, whatever their age.
  retentionCount: 3
  # For file://, an existing ReadWriteMany claim. All pods mount it at /backup.
  claimName: ""
  # For s3://, a secret whose entries become variables, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  credentialsSecretName: ""
  # For web identity, either the annotations of a service account that the chart creates, or an existing account.
  serviceAccountAnnotations: {}
  serviceAccountName: ""
  # A ConfigMap whose entry `ca.crt` has the CAs of the S3 endpoint.
  caConfigMapName: ""

# Whether all members allow `etcdctl cluster restore`, `recover` and `switchover`. Without authentication, every client
# can then run them. A change restarts the pods.
clusterCommands: false

# Whether the client port serves the web console under /ui/.
enableUi: false

# More flags, each as "--name" or "--name=value".
extraArgs: []
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# A member derives its heap size from the memory limit. There is no CPU limit, because throttling delays heartbeats.
resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 1Gi

# A voter is not ready until this long after its start. A rolling update or a drain therefore pauses between two pods,
# while cached DNS records of the old pod expire. Set it to the time for which your DNS caches a record.
minReadySeconds: 30

# Each is "preferred" or "required". Required zones need nodes in at least three zones.
spread:
  zones: preferred
  nodes: preferred
nodeSelector: {}
nodeAffinity: {}
tolerations: []
priorityClassName: ""
podLabels: {}
podAnnotations: {}

# Where the platform assigns the IDs, set runAsUser, runAsGroup and fsGroup to null.
# If the user ID can change, set fsGroupChangePolicy to Always.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65534
  runAsGroup: 65534
  fsGroup: 65534
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

# The client service.
service:
  type: ClusterIP
  annotations: {}

podDisruptionBudget:
  enabled: true

# Makes a rolling update wait while any voter is not ready. Recommended. It needs Kubernetes 1.34, and the right to create
# a ValidatingAdmissionPolicy and its binding, which belong to no namespace.
admissionPolicy:
  enabled: false

# Only members may reach the peer port.
networkPolicy:
  enabled: true
  # The `from` lists of the other two ports. An empty list allows all sources.
  clientsFrom: []
  metricsFrom: []

# Needs the Prometheus operator.
serviceMonitor:
  enabled: false
  interval: 15s
  labels: {}
