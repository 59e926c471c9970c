import { readFields } from './protobuf.js';

/** A `runtime.Unknown` follows it, with the `TypeMeta` in field 1 and the object in field 2. */
export const PROTOBUF_MAGIC = 'k8s\0';
const MAX_FIELDS = 64;

/**
 * Returns a length-delimited field near the start of a message, or no bytes if it is absent or malformed.
 * @param {Bytes} message
 * @param {number} wanted
 */
function protoField(message, wanted) {
  let count = 0;
  try {
    for (const [number, value] of readFields(message)) {
      if (number === wanted && typeof value === 'string') {
        return value;
      } else if (++count === MAX_FIELDS) {
        break;
      }
    }
  } catch {
    // The fields before the malformed one have been searched.
  }
  return '';
}

/**
 * The provider and the key of a value that Kubernetes has encrypted. Null for any other value.
 * @param {Bytes} value
 */
export function encryptionOf(value) {
  if (!value.startsWith('k8s:enc:')) {
    return null;
  }
  const [, , provider = '', version = '', keyName = ''] = value.slice(0, 200).split(':');
  return { provider: `${provider} ${version}`, keyName };
}

/**
 * The type and the name of an object that Kubernetes has stored as protobuf. Null for any other value.
 * @param {Bytes} value
 */
export function identityOf(value) {
  if (!value.startsWith(PROTOBUF_MAGIC)) {
    return null;
  }
  const envelope = value.slice(PROTOBUF_MAGIC.length);
  const type = protoField(envelope, 1);
  const metadata = protoField(protoField(envelope, 2), 1);
  return {
    kind: protoField(type, 2),
    apiVersion: protoField(type, 1),
    namespace: protoField(metadata, 3),
    name: protoField(metadata, 1),
  };
}

/**
 * The kind of a Kubernetes object in protobuf or JSON. It is empty if it is malformed, and null for any other value.
 * @param {Bytes} value
 * @returns {string | null}
 */
export function kindOf(value) {
  if (value.startsWith(PROTOBUF_MAGIC)) {
    return protoField(protoField(value.slice(PROTOBUF_MAGIC.length), 1), 2);
  }
  try {
    const { apiVersion, kind, metadata } = JSON.parse(value);
    return apiVersion && metadata && typeof kind === 'string' ? kind : null;
  } catch {
    return null;
  }
}

/**
 * Whether Kubernetes would store a Secret at this key, with any `--etcd-prefix`.
 * @param {Bytes} key
 */
export function isSecretKey(key) {
  return /\/secrets\/[^/]+\/[^/]+$/.test(key);
}

/**
 * The key identifies a Secret that is malformed, or stored as YAML or CBOR.
 * @param {Bytes} key
 * @param {Bytes} value
 */
export function isSecret(key, value) {
  return kindOf(value) === 'Secret' || (isSecretKey(key) && value !== '' && !encryptionOf(value));
}
