import { fromBase64 } from '../data/bytes.js';
import { amount } from '../data/format.js';
import { toInterval } from '../data/ranges.js';
import { call } from './gateway.js';
import { toEntry } from './kv.js';
import { isTooMuch } from './writes.js';

/** What the console holds in memory for one revert, import or export. `etcdctl` has no such limits. */
export const MAX_BULK_KEYS = 10_000;
export const MAX_BULK_BYTES = 64 * 2 ** 20;

const BATCH_KEYS = 32;
const PAGE_KEYS = 1000;

/**
 * Reads single keys, because the range between them can be large, or closed to the user. Absent keys are left out.
 * @param {Bytes[]} keys
 * @returns {Promise<Map<Bytes, Entry>>}
 */
export async function readEntries(keys) {
  const entries = new Map();
  for (let start = 0, count = BATCH_KEYS; start < keys.length;) {
    const batch = keys.slice(start, start + count);
    try {
      const { responses = [] } = await call('kv/txn', {
        success: batch.map((key) => ({ request_range: { key: btoa(key) } })),
      });
      for (const kv of responses.flatMap((response) => response.response_range?.kvs ?? [])) {
        entries.set(fromBase64(kv.key), toEntry(kv));
      }
      start += count;
    } catch (thrown) {
      if (count === 1 || !isTooMuch(thrown)) {
        throw thrown;
      }
      count >>= 1;
    }
  }
  return entries;
}

/**
 * The keys of some ranges at one revision, in their order.
 * @param {KeyRange[]} ranges
 * @param {Api.Int64 | undefined} revision
 * @returns {Promise<Map<Bytes, Entry>>}
 */
export async function readRanges(ranges, revision) {
  const entries = new Map();
  for (const range of ranges) {
    for (let { start } = range, hasMore = true; hasMore;) {
      const request = { ...toInterval({ ...range, start }), revision, limit: PAGE_KEYS, serializable: true };
      const { kvs = [], more = false } = await call('kv/range', request);
      kvs.forEach((kv) => entries.set(fromBase64(kv.key), toEntry(kv)));
      start = `${fromBase64(kvs.at(-1)?.key)}\0`;
      hasMore = more;
    }
  }
  return entries;
}

/**
 * The seconds that a lease has left, which are negative if it does not exist, and those that it was granted.
 * @param {Api.Int64} id
 */
export async function leaseSeconds(id) {
  const { TTL: left, grantedTTL: granted } = await call('lease/timetolive', { ID: id });
  return { left: amount(left), granted: amount(granted) };
}
