// The entry to this directory, which the browser loads with the schemas and js-yaml when the first object is opened.
import { DEFAULT_SCHEMA, Type, dump } from 'js-yaml';
import { decodeObject } from './decode.js';

/** @import { Fields } from './decode.js' */

const BIGINT = new Type('!bigint', {
  kind: 'scalar',
  resolve: () => false,
  predicate: (value) => typeof value === 'bigint',
  represent: String,
});

/** @type {import('js-yaml').DumpOptions} */
const LIKE_KUBECTL = {
  schema: DEFAULT_SCHEMA.extend({ implicit: [BIGINT] }),
  sortKeys: true,
  noArrayIndent: true,
  noRefs: true,
  lineWidth: -1,
  quotingType: '"',
};

/**
 * Keeps the names in a map, and nothing of any other value.
 * @param {unknown} value
 * @param {any} old the same part of the version before
 * @returns {unknown}
 */
function hide(value, old) {
  if (value && typeof value === 'object' && !Array.isArray(value)) {
    return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, hide(inner, old?.[name])]));
  }
  const text = (/** @type {unknown} */ part) => dump(part, { ...LIKE_KUBECTL, skipInvalid: true });
  return old === undefined || old === value || text(old) === text(value) ? '(hidden)' : '(hidden, changed)';
}

/**
 * Annotations are hidden too, because `kubectl apply` and other tools copy the data into them.
 * @param {Fields} secret
 * @param {Fields} [old]
 */
function hideSecret({ apiVersion, kind, type, immutable, metadata, ...rest }, old) {
  const annotations = metadata?.annotations && hide(metadata.annotations, old?.metadata?.annotations);
  const hidden = /** @type {Fields} */ (hide(rest, old));
  return { ...hidden, apiVersion, kind, type, immutable, metadata: { ...metadata, annotations } };
}

/**
 * The versions of a Kubernetes object as YAML. Null if one of them cannot be decoded.
 * @param {Bytes[]} values the oldest first; an empty one stays empty
 * @param {{ hidesData: boolean, showsManagedFields: boolean }} options
 */
export function toYaml(values, { hidesData, showsManagedFields }) {
  const objects = values.map((value) => (value ? decodeObject(value) : undefined));
  if (objects.includes(null)) {
    return null;
  }
  return objects.map((object, index) => {
    if (!object) {
      return '';
    }
    if (!showsManagedFields) {
      delete object.metadata?.managedFields;
    }
    return dump(hidesData ? hideSecret(object, objects[index - 1] ?? undefined) : object, LIKE_KUBECTL);
  });
}
