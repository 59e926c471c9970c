# Kinds that kube-apiserver does not create by itself, with zeros that are set and zeros that are not.
apiVersion: v1
kind: ServiceAccount
metadata: {name: web}
automountServiceAccountToken: false
---
apiVersion: v1
kind: Pod
metadata:
  name: web-0
  labels: {app: web, enabled: "yes", number: "0123", empty: ""}
  annotations: {note: "two\nlines: ü\n", date: "2024-05-06", large: "1e3"}
  ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: web, uid: "1", controller: false}]
spec:
  serviceAccountName: web
  terminationGracePeriodSeconds: 0
  enableServiceLinks: false
  securityContext: {runAsUser: 0, supplementalGroups: [0, 7]}
  tolerations: [{key: spot, operator: Exists, effect: NoExecute, tolerationSeconds: -9007199254740993}]
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: In, values: [a, ""]}]}]
  containers:
    - name: web
      image: web:1
      args: ["", "--port=80"]
      ports: [{name: http, containerPort: 80}]
      env:
        - {name: EMPTY, value: ""}
        - {name: TOKEN, valueFrom: {secretKeyRef: {name: db, key: password, optional: false}}}
        - {name: CPUS, valueFrom: {resourceFieldRef: {resource: limits.cpu}}}
      envFrom: [{configMapRef: {name: settings}}]
      resources: {limits: {cpu: 500m, memory: 1Gi}}
      securityContext: {allowPrivilegeEscalation: false}
      livenessProbe: {httpGet: {port: http}}
      readinessProbe: {tcpSocket: {port: 80}}
      lifecycle: {preStop: {sleep: {seconds: 0}}}
      volumeMounts: [{name: data, mountPath: /data}, {name: settings, mountPath: /etc/web, readOnly: true}]
  volumes:
    - {name: data, persistentVolumeClaim: {claimName: data}}
    - {name: settings, configMap: {name: settings}}
    - {name: scratch, emptyDir: {}}
    - {name: host, hostPath: {path: /var/log}}
    - {name: inline, csi: {driver: disk.example.com, readOnly: false}}
    - {name: all, projected: {sources: [{secret: {name: db}}, {downwardAPI: {items: [{path: name, fieldRef: {fieldPath: metadata.name}}]}}]}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {__proto__: a, constructor: b, empty: "", "1": "null"}
binaryData: {binary: AP8=}
---
apiVersion: v1
kind: Secret
metadata: {name: db}
immutable: false
stringData: {password: hunter2, empty: ""}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80, targetPort: http}]}
---
apiVersion: v1
kind: Endpoints
metadata: {name: web}
subsets: [{addresses: [{ip: 192.0.2.1}], ports: [{port: 80}]}]
---
apiVersion: v1
kind: Node
metadata: {name: node-1}
spec: {taints: [{key: spot, effect: NoSchedule}]}
status:
  capacity: {cpu: "2", memory: 4Gi}
  conditions: [{type: Ready, status: "True", lastHeartbeatTime: "2024-05-06T07:08:09Z"}]
  images: [{names: [web], sizeBytes: 12345678901}]
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: data}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], csi: {driver: disk.example.com, volumeHandle: a}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {storageClassName: "", accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Event
metadata: {name: web-0.1}
involvedObject: {kind: Pod, name: web-0, namespace: default}
eventTime: "2024-05-06T07:08:09.000120Z"
reportingComponent: test
reportingInstance: test
action: Bind
reason: Scheduled
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: limits}
spec: {hard: {requests.cpu: "0"}}
---
apiVersion: v1
kind: LimitRange
metadata: {name: limits}
spec: {limits: [{type: PersistentVolumeClaim, max: {storage: 1Ti}}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 0
  strategy: {rollingUpdate: {maxSurge: 25%, maxUnavailable: 0}}
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web}]}}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web}]}}
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {hostNetwork: true, containers: [{name: web, image: web}]}}
---
apiVersion: apps/v1
kind: ControllerRevision
metadata: {name: web-1}
revision: 0
data: {spec: {template: {$patch: replace, numbers: [1.5, [[1, 2], []], null]}}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: once, labels: {app: job}}
spec: {backoffLimit: 0, template: {spec: {restartPolicy: Never, containers: [{name: job, image: job}]}}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: nightly}
spec:
  schedule: "*/5 * * * *"
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: job, image: job}]}}}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec: {maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {maxUnavailable: 0, selector: {}}
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: released}
spec: {holderIdentity: "", leaseTransitions: 0, renewTime: "2024-05-06T07:08:09.000000Z"}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web}
addressType: IPv4
endpoints: [{addresses: [192.0.2.1], conditions: {ready: false}}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec: {rules: [{host: example.com, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {name: http}}}}]}}]}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: web}
spec: {controller: example.com/ingress, parameters: {apiGroup: example.com, kind: Widget, name: small}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web}
spec: {podSelector: {}, ingress: [{}]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: reader}
rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: web}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects: [{kind: ServiceAccount, name: web, namespace: default}]
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: fast}
provisioner: disk.example.com
allowVolumeExpansion: false
---
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata: {name: disk.example.com}
spec: {attachRequired: false}
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: sandbox}
handler: runsc
---
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: gpu}
spec: {config: [{opaque: {driver: gpu.example.com, parameters: {shared: false}}}]}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata: {name: gpu}
spec: {devices: {requests: [{name: all, exactly: {deviceClassName: gpu, allocationMode: All}}]}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: widgets}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [example.com], apiVersions: [v1], operations: [DELETE], resources: [widgets]}]}
  variables: [{name: allowed, expression: "true"}]
  validations: [{expression: variables.allowed}]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Widget, plural: widgets}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
---
apiVersion: example.com/v1
kind: Widget
metadata: {name: small}
spec: {size: 0, ratio: 0.5, color: "", parts: [{name: "on"}]}
