import schemas from 'kubernetes-schemas';
import { asText, toArray } from '../data/bytes.js';
import { PROTOBUF_MAGIC } from '../data/kubernetes.js';
import { readFields } from '../data/protobuf.js';
import { isInlined, isOmitted, jsonName } from './json-tags.js';

/** @typedef {Record<string, any>} Fields */
/** @typedef {Record<number, import('kubernetes-schemas').Field | undefined>} Schema */

const MAX_BYTES = 2 * 2 ** 20;
const MAX_DEPTH = 64;

/** Fields, JSON values and lines of text together. */
const MAX_ITEMS = 100_000;

/** The schemas lack these versions, whose messages are those of `v1`. */
const SAME_AS_V1 = /^(resource\.v1beta2\.|flowcontrol\.v1beta3\.|networking\.v1beta1\.(IPAddress|ServiceCIDR)$)/;

/** @type {Schema} */
const ENVELOPE = { 1: ['type', 'bytes'], 2: ['raw', 'bytes'] };
/** @type {Schema} */
const TYPE_META = { 1: ['apiVersion', 'string'], 2: ['kind', 'string'] };
/** @type {Schema} */
const ANY_KIND = { 1: ['metadata', 'meta.v1.ObjectMeta'] };

const utf8 = new TextDecoder('utf-8', { ignoreBOM: true });

/** Decodes one value. Its methods throw a `SyntaxError` for malformed bytes, and a `RangeError` beyond a limit. */
class Decoder {
  items = 0;

  /** @param {number} depth */
  count(depth, items = 1) {
    this.items += items;
    if (depth > MAX_DEPTH || this.items > MAX_ITEMS) {
      throw new RangeError('the object is too deep or too large');
    }
  }

  /** @param {Bytes} bytes */
  object(bytes) {
    const { type = '', raw = '' } = this.message(bytes, ENVELOPE, '', 0);
    const { apiVersion, kind } = this.message(atob(type), TYPE_META, '', 0);
    if (!apiVersion || !kind) {
      throw new SyntaxError('the object has no type');
    }
    // The first word of a group is the name of its package, as in `rbac.authorization.k8s.io/v1`.
    const [version, group = 'core'] = apiVersion.split('/').reverse();
    const name = `${group.replace(/^internal\./, 'apiserverinternal.').split('.')[0]}.${version}.${kind}`;
    const known = SAME_AS_V1.test(name) ? name.replace(version, 'v1') : name;
    const schema = /^[a-z]+$|\.k8s\.io$/.test(group) ? schemas[known] : undefined;
    const fields = schema
      ? this.message(atob(raw), schema, kind, 0)
      : (this.attempt(atob(raw), ANY_KIND, 0) ?? this.message(atob(raw), {}, '', 0));
    return { ...fields, apiVersion, kind };
  }

  /**
   * @param {Bytes} bytes
   * @param {Schema} schema
   * @param {string} message the name without its package
   * @param {number} depth
   * @returns {Fields}
   */
  message(bytes, schema, message, depth) {
    /** @type {Fields} */
    const fields = {};
    /** @type {Record<number, unknown[]>} */
    const unknown = {};
    for (const [number, wire] of readFields(bytes)) {
      this.count(depth);
      const [field, type = '', shape] = schema[number] ?? [];
      const isInteger = shape !== 'map' && /^(bool|int\d\d)$/.test(type);
      if (!field || isInteger !== (typeof wire === 'bigint')) {
        (unknown[number] ??= []).push(this.guess(wire, depth + 1));
      } else if (shape === 'map') {
        const entry = this.message(String(wire), { 1: ['key', 'string'], 2: ['value', type] }, '', depth + 1);
        const { key = '', value = '' } = entry;
        // Without a prototype, `__proto__` is a key like any other.
        (fields[jsonName(field)] ??= Object.create(null))[key] = value;
      } else {
        const value = this.value(wire, type, depth + 1);
        if (shape === 'list') {
          (fields[jsonName(field)] ??= []).push(value);
        } else if (isInlined(message, field)) {
          for (const [name, inner] of Object.entries(value)) {
            fields[/^\d/.test(name) ? `${number}.${name}` : name] = inner;
          }
        } else if (!isOmitted(message, field, value)) {
          fields[jsonName(field)] = value;
        }
      }
    }
    for (const [number, values] of Object.entries(unknown)) {
      fields[number] = values.length > 1 ? values : values[0];
    }
    return fields;
  }

  /**
   * Returns null if the bytes are not such a message.
   * @param {Bytes} bytes
   * @param {Schema} schema
   * @param {number} depth
   */
  attempt(bytes, schema, depth) {
    try {
      return this.message(bytes, schema, '', depth);
    } catch (thrown) {
      if (thrown instanceof SyntaxError) {
        return null;
      }
      throw thrown;
    }
  }

  /**
   * A field without a schema, as an integer, text, a message or base64.
   * @param {bigint | Bytes} wire
   * @param {number} depth
   */
  guess(wire, depth) {
    if (typeof wire === 'bigint') {
      return wire;
    }
    const isText = asText(wire) !== null;
    // The tag of a first field 1 is a line feed, so such a message can look like text.
    const nested = isText && !wire.startsWith('\n') ? null : this.attempt(wire, {}, depth);
    return nested ?? this.value(wire, isText ? 'string' : 'bytes', depth);
  }

  /**
   * @param {bigint | Bytes} wire
   * @param {string} type
   * @param {number} depth
   * @returns {any}
   */
  value(wire, type, depth) {
    if (typeof wire === 'bigint') {
      return type === 'bool' ? wire !== 0n : wire;
    } else if (type === 'bytes') {
      return btoa(wire);
    } else if (type === 'string') {
      return this.checked(utf8.decode(toArray(wire)), depth);
    }
    const message = type.slice(type.lastIndexOf('.') + 1);
    const fields = this.message(wire, schemas[type] ?? {}, message, depth);
    // These types of k8s.io/apimachinery have a JSON form of their own.
    switch (message) {
      case 'Time':
        return wire ? formatTime(fields.seconds, '') : null;
      case 'MicroTime':
        return wire ? formatTime(fields.seconds, `.${String((fields.nanos ?? 0n) / 1000n).padStart(6, '0')}`) : null;
      case 'Quantity':
        return fields.string ?? '0';
      case 'IntOrString':
        return fields.type ? (fields.strVal ?? '') : (fields.intVal ?? 0n);
      case 'ExtraValue':
        return fields.items ?? [];
      case 'FieldsV1':
      case 'RawExtension':
        return this.embedded(atob(fields.Raw ?? fields.raw ?? ''), depth);
      default:
        return fields;
    }
  }

  /**
   * @param {Bytes} raw JSON, in all objects that Kubernetes writes
   * @param {number} depth
   */
  embedded(raw, depth) {
    return /^\s*[{["]/.test(raw) ? this.json(raw, depth) : raw ? this.guess(raw, depth) : null;
  }

  /**
   * @param {Bytes} bytes
   * @param {number} depth
   */
  json(bytes, depth) {
    const text = asText(bytes) ?? '';
    this.checked(JSON.parse(text), depth);
    // Only the source has all digits of a large integer. A browser that does not pass the source rounds it.
    return JSON.parse(text, (_, value, /** @type {{ source?: string }} */ { source = '' } = {}) =>
      /^-?\d{16,40}$/.test(source) ? BigInt(source) : value,
    );
  }

  /**
   * Counts the items of a JSON value.
   * @param {unknown} value
   * @param {number} depth
   */
  checked(value, depth) {
    this.count(depth, typeof value === 'string' ? value.split('\n', MAX_ITEMS + 1).length : 1);
    if (value && typeof value === 'object') {
      Object.values(value).forEach((inner) => this.checked(inner, depth + 1));
    }
    return value;
  }
}

/**
 * @param {bigint | undefined} seconds
 * @param {string} fraction
 */
function formatTime(seconds = 0n, fraction) {
  return new Date(Number(seconds) * 1000).toISOString().replace('.000', fraction);
}

/**
 * A stored Kubernetes object, in the form that kube-apiserver gives it in JSON. Unknown fields have their numbers as
 * names. Null if the value is malformed, too deep or too large.
 * @param {Bytes} value protobuf or JSON
 * @returns {Fields | null}
 */
export function decodeObject(value) {
  if (value.length > MAX_BYTES) {
    return null;
  }
  try {
    return value.startsWith(PROTOBUF_MAGIC)
      ? new Decoder().object(value.slice(PROTOBUF_MAGIC.length))
      : new Decoder().json(value, 0);
  } catch (thrown) {
    if (thrown instanceof SyntaxError || thrown instanceof RangeError) {
      return null;
    }
    throw thrown;
  }
}
