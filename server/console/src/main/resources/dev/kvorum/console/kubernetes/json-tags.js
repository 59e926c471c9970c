// What the JSON tags of the Go types in k8s.io/api say, and the protobuf schemas do not.

/** @param {string} text names of the form `field` or `Message.field` */
function fieldSet(text) {
  const names = new Set(text.trim().split(/\s+/));
  return (/** @type {string} */ message, /** @type {string} */ field) =>
    names.has(field) || names.has(`${message}.${field}`);
}

/** Whether JSON puts the fields of a nested message into the outer message. */
export const isInlined = fieldSet(`
  deviceConfiguration ephemeralContainerCommon ingressRuleValue localObjectReference persistentVolumeSource
  ruleWithOperations volumeSource Probe.handler RuleWithOperations.rule`);

/** Kubernetes stores these even if they are not set. Any other 0 or false was set, as in `replicas: 0`. */
const isUnsetIfZero = fieldSet(`
  active availableReplicas chapAuthDiscovery chapAuthSession clusterScope currentReplicas deprecatedCount failed
  failureThreshold fullyLabeledReplicas globalDefault healthCheckNodePort hostIPC hostNetwork hostPID hostPort
  initialDelaySeconds minReadySeconds nodePort number numberAvailable numberUnavailable observedGeneration paused
  publishNotReadyAddresses readOnly readyReplicas signal sizeBytes sslEnabled stdin stdinOnce succeeded
  successThreshold tty unavailableReplicas unschedulable updatedNumberScheduled updatedReplicas
  AWSElasticBlockStoreVolumeSource.partition DeploymentStatus.replicas DeviceSubRequest.count Event.count
  ExactDeviceRequest.count GCEPersistentDiskVolumeSource.partition ObjectMeta.generation Probe.periodSeconds
  Probe.timeoutSeconds`);

/** The exceptions to `isUnsetIfZero`, and the fields in which an empty string has a meaning. */
const isAlwaysShown = fieldSet(`
  holderIdentity volumeAttributesClassName AzureDiskVolumeSource.readOnly CSIVolumeSource.readOnly
  HorizontalPodAutoscalerStatus.observedGeneration HostPathVolumeSource.type PersistentVolumeClaimSpec.storageClassName
  StatefulSetStatus.availableReplicas TypedLocalObjectReference.apiGroup TypedObjectReference.apiGroup`);

/**
 * @param {string} message
 * @param {string} field
 * @param {unknown} value
 */
export function isOmitted(message, field, value) {
  const isUnset =
    value === '' ||
    (value === null && field === 'creationTimestamp') ||
    ((value === 0n || value === false) && isUnsetIfZero(message, field));
  return isUnset && !isAlwaysShown(message, field);
}

/** @param {string} field */
export function jsonName(field) {
  return /^(Expression|Name|Webhooks)$/.test(field) ? field.toLowerCase() : field.replace('aPIGroup', 'apiGroup');
}
