{{- /*
A rolling update of parallel pods ignores the disruption budget, and the pods with lower ordinals. This policy refuses
the controller's deletion of a ready voter while another voter is not ready, and the controller tries again later.

The policy sees one parameter at a time, and Kubernetes may spread a service over several EndpointSlices. So each voter
has a service of its own, and their slices are the parameters. A service without a pod still has an empty slice.

The pods would not do, because a pod that is being replaced is missing among them. Nor would the budget or the
StatefulSet: once the last policy with a kind of parameter is deleted, the API server's cache of that kind stays
outdated, unless the server itself uses it. It uses EndpointSlices since 1.34.
*/ -}}
{{- if (default dict .Values.admissionPolicy).enabled -}}
{{- $name := printf "%s.%s.kvorum.dev" (include "kvorum.name" .) .Release.Namespace -}}
{{- $metadata := omit (include "kvorum.metadata" (list . "") | fromYaml) "namespace" | merge (dict "name" $name) -}}
{{- range until (int .Values.replicas) }}
apiVersion: v1
kind: Service
metadata:
  {{- include "kvorum.metadata" (list $ (printf "-%d" .)) | nindent 2 }}
    app.kubernetes.io/component: voter
spec:
  clusterIP: None
  selector:
    {{- include "kvorum.selector" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ printf "%s-%d" (include "kvorum.name" $) . | quote }}
  ports:
    - {name: client, port: 2379}
---
{{- end }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {{- toYaml $metadata | nindent 2 }}
spec:
  paramKind: {apiVersion: discovery.k8s.io/v1, kind: EndpointSlice}
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods]}
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: {{ quote .Release.Namespace }}}
    objectSelector:
      matchLabels: {{- include "kvorum.selector" . | nindent 8 }}
  matchConditions:
    - name: by-the-controller
      expression: >-
        request.userInfo.username in
        ['system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager']
    - name: of-a-ready-pod
      expression: >-
        has(oldObject.status.conditions) && oldObject.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')
  variables:
    - name: voter
      expression: params.metadata.labels['kubernetes.io/service-name']
  validations:
    - expression: >-
        variables.voter == oldObject.metadata.name || has(params.endpoints) && dyn(params.endpoints) != null &&
        params.endpoints.exists(e, e.conditions.serving && !e.conditions.terminating)
      messageExpression: "'the update waits until ' + variables.voter + ' is ready'"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {{- toYaml $metadata | nindent 2 }}
spec:
  policyName: {{ quote $name }}
  validationActions: [Deny]
  paramRef:
    namespace: {{ quote .Release.Namespace }}
    selector:
      matchLabels:
        {{- include "kvorum.selector" . | nindent 8 }}
        app.kubernetes.io/component: voter
        endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
    parameterNotFoundAction: Allow
{{- end }}
