{{- /*
A rolling update of parallel pods ignores the disruption budget, and the pods with lower ordinals. This policy refuses
the controller's deletion of a ready voter while another voter is not ready, and the controller tries again later.

The parameter is the client service's EndpointSlice. The pods would not do, because a pod that is being replaced is
missing among them. Nor would the budget or the StatefulSet: once the last policy with a kind of parameter is deleted,
the API server's cache of that kind stays outdated, unless the server itself uses it. It uses EndpointSlices since 1.34.
*/ -}}
{{- if (default dict .Values.admissionPolicy).enabled -}}
{{- $name := printf "%s.%s.kvorum.dev" (include "kvorum.name" .) .Release.Namespace -}}
{{- $voters := list -}}
{{- range until (int .Values.replicas) -}}
  {{- $voters = append $voters (printf "%s-%d" (include "kvorum.name" $) .) -}}
{{- end -}}
{{- $metadata := omit (include "kvorum.metadata" (list . "") | fromYaml) "namespace" | merge (dict "name" $name) -}}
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
    - name: awaited
      expression: >-
        {{ toJson $voters }}.filter(voter, voter != oldObject.metadata.name &&
        !params.endpoints.exists(e, e.targetRef.name == voter && e.conditions.serving && !e.conditions.terminating))
  validations:
    - expression: size(variables.awaited) == 0
      messageExpression: "'the update waits until ' + variables.awaited[0] + ' is ready'"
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
        kubernetes.io/service-name: {{ include "kvorum.name" . | quote }}
        endpointslice.kubernetes.io/managed-by: endpointslice-controller.k8s.io
    parameterNotFoundAction: Allow
{{- end }}
