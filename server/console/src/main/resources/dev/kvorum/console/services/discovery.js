// Services as Go's `naming/endpoints` and Kvorum's recipes register them: the key is `SERVICE/ID`, and the value is
// `{"Op":0,"Addr":"host:port","Metadata":…}`.
import { call } from '../client/gateway.js';
import { decodeUtf8, fromBase64 } from '../data/bytes.js';

const PATTERN = '"Addr"';
const MAX_INSTANCES = 20_000;
const SEARCH_MILLIS = 1000;

/** A search that has taken longer is not repeated by itself, because it reads all values of its prefix. */
export const CHEAP_SEARCH_MILLIS = 200;

/** How both libraries begin a value, up to the address. Another value with an `Addr` is more likely a configuration. */
const RECORD_START = /^\s*\{\s*"Op"\s*:\s*\d+\s*,\s*"Addr"\s*:\s*"([^"]*)/;

/**
 * The service of a key. Empty if the value is not the record of an instance.
 * @param {Bytes} key
 * @param {Bytes} start of the value
 */
function serviceOf(key, start) {
  const address = RECORD_START.exec(start)?.[1];
  if (address === undefined) {
    return '';
  }
  // The ID is often the address, which can have slashes.
  return key.slice(0, address && key.endsWith(`/${address}`) ? -address.length - 1 : Math.max(0, key.lastIndexOf('/')));
}

/**
 * For clients, the service `a` also has the instances of `a/b`.
 * @param {Map<Bytes, number>} counts
 * @returns {[Bytes, number][]}
 */
function withNested(counts) {
  const totals = new Map(counts);
  for (const [name, count] of counts) {
    for (const { index } of name.matchAll(/\//g)) {
      const total = totals.get(name.slice(0, index));
      if (total !== undefined) {
        totals.set(name.slice(0, index), total + count);
      }
    }
  }
  return [...totals];
}

/**
 * A reviver for `JSON.parse`, which would round a large number.
 * @param {string} _
 * @param {unknown} value
 * @param {{ source?: string }} [context]
 */
function keepDigits(_, value, context) {
  return typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER ? (context?.source ?? value) : value;
}

/**
 * The services under a prefix, each with its number of instances. A service whose instances have all left is found by
 * its deleted keys, until the next compaction.
 * @param {Bytes} prefix
 * @param {Api.Base64 | undefined} start
 * @param {AbortSignal} signal
 */
export async function findServices(prefix, start, signal) {
  const request = { prefix: btoa(prefix), pattern: btoa(PATTERN), in_values: true, include_deleted: true, limit: 1000 };
  const began = performance.now();
  /** @type {Map<Bytes, number>} */
  const counts = new Map();
  let next = start;
  let found = 0;
  do {
    const page = await call('inspect/search', { ...request, start: next });
    for (const { key, excerpt, is_deleted: isDeleted } of page.matches ?? []) {
      const name = serviceOf(fromBase64(key), fromBase64(excerpt));
      if (name) {
        counts.set(name, (counts.get(name) ?? 0) + (isDeleted ? 0 : 1));
      }
      found++;
    }
    next = page.next;
  } while (next && found < MAX_INSTANCES && performance.now() - began < SEARCH_MILLIS && !signal.aborted);
  return { services: withNested(counts), next, millis: performance.now() - began };
}

/**
 * Null if the value is not the record of an instance.
 * @param {Bytes} value
 * @returns {{ address: string, metadata: [string, string][], isLeaving: boolean } | null}
 */
export function parseInstance(value) {
  try {
    const { Op: operation, Addr: address, Metadata: metadata } = JSON.parse(decodeUtf8(value) ?? '', keepDigits);
    const asString = (/** @type {unknown} */ part) => (typeof part === 'string' ? part : JSON.stringify(part));
    const members = typeof metadata === 'object' && !Array.isArray(metadata) ? (metadata ?? {}) : { '': metadata };
    return typeof address === 'string'
      ? {
          address,
          metadata: Object.entries(members).flatMap(([name, part]) =>
            part === undefined ? [] : [[name, asString(part)]],
          ),
          isLeaving: operation === 1,
        }
      : null;
  } catch {
    return null;
  }
}
