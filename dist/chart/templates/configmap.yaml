# The member list is not in the pod template. Scaling therefore restarts no member, and a container never starts with
# the shorter list of an older template, with which empty members could found a second cluster.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "kvorum.metadata" (list . "-members") | nindent 2 }}
data:
  initial-cluster: {{ include "kvorum.initialCluster" . | quote }}
