// Services as Go's `naming/endpoints` and Kvorum's recipes register them: the key is `SERVICE/ID`, and the value is
// `{"Op":0,"Addr":"host:port","Metadata":…}`.
import { call } from '../client/gateway.js';
import { decodeUtf8, fromBase64 } from '../data/bytes.js';

const PATTERN = '"Addr"';
const MAX_INSTANCES = 20_000;
const SEARCH_MILLIS = 1000;

/** A search that has taken longer is not repeated by itself, because it reads all values of its prefix. */
export const CHEAP_SEARCH_MILLIS = 200;

/** How the values of both libraries begin. Other programs may leave `Op` out. */
const RECORD_START = /^\s*\{\s*("Op"\s*:\s*\d+\s*,\s*)?$/;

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
    for (const { key, excerpt, match_start: at = 0, is_deleted: isDeleted } of page.matches ?? []) {
      const name = fromBase64(key).slice(0, Math.max(0, fromBase64(key).lastIndexOf('/')));
      if (name && RECORD_START.test(fromBase64(excerpt).slice(0, at))) {
        counts.set(name, (counts.get(name) ?? 0) + (isDeleted ? 0 : 1));
      }
      found++;
    }
    next = page.next;
  } while (next && found < MAX_INSTANCES && performance.now() - began < SEARCH_MILLIS && !signal.aborted);
  return { services: [...counts], next, millis: performance.now() - began };
}

/**
 * Null if the value is not the record of an instance.
 * @param {Bytes} value
 * @returns {{ address: string, metadata: [string, string][], isLeaving: boolean } | null}
 */
export function parseInstance(value) {
  try {
    const { Op: operation, Addr: address, Metadata: metadata } = JSON.parse(decodeUtf8(value) ?? '');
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
