const PROTOBUF_MAGIC = 'k8s\0';
const MAX_FIELDS = 64;
const VARINT = 0;
const LENGTH_DELIMITED = 2;

/**
 * Returns a length-delimited field of a protobuf message, or no bytes if it is absent or the message is malformed.
 * @param {Bytes} message
 * @param {number} number
 */
function protoField(message, number) {
  let position = 0;
  const readVarint = () => {
    let value = 0;
    for (let shift = 0; shift < 70 && position < message.length; shift += 7) {
      const byte = message.charCodeAt(position++);
      value += (byte & 0x7f) * 2 ** shift;
      if (byte < 0x80) {
        return value;
      }
    }
    return NaN;
  };
  for (let i = 0; i < MAX_FIELDS; i++) {
    const tag = readVarint();
    const length = readVarint();
    if (tag === number * 8 + LENGTH_DELIMITED) {
      return message.slice(position, position + length);
    } else if (tag % 8 === LENGTH_DELIMITED) {
      position += length;
    } else if (tag % 8 !== VARINT) {
      break;
    }
  }
  return '';
}

/**
 * Labelled facts about a value that Kubernetes has stored as protobuf or encrypted. Null for any other value.
 * @param {Bytes} value
 * @returns {Record<string, Bytes> | null}
 */
export function describeKubernetes(value) {
  if (value.startsWith('k8s:enc:')) {
    const [, , provider = '', , keyName = ''] = value.slice(0, 200).split(':');
    return { Kubernetes: 'Encrypted object', Provider: provider, 'Key name': keyName };
  }
  if (!value.startsWith(PROTOBUF_MAGIC)) {
    return null;
  }
  // runtime.Unknown has the TypeMeta and the object, whose first field is its ObjectMeta.
  const envelope = value.slice(PROTOBUF_MAGIC.length);
  const type = protoField(envelope, 1);
  const metadata = protoField(protoField(envelope, 2), 1);
  return {
    'Kubernetes kind': protoField(type, 2) || 'Unknown',
    'API version': protoField(type, 1),
    Namespace: protoField(metadata, 3),
    Name: protoField(metadata, 1),
  };
}
