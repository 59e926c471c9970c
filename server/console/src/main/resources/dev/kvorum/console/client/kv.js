import { fromBase64 } from '../data/bytes.js';
import { call } from './gateway.js';

/** The revision of a key that does not exist. */
export const ABSENT = '0';

/**
 * Reads the member's own copy, as the tree and the search do, so it needs no leader.
 * @param {Bytes} key
 * @param {Api.Int64} [revision]
 * @returns {Promise<Entry | null>}
 */
export async function readEntry(key, revision) {
  const { kvs } = await call('kv/range', { key: btoa(key), revision, serializable: true });
  return kvs?.[0] ? toEntry(kvs[0]) : null;
}

/**
 * @param {Api.KeyValue} kv
 * @returns {Entry}
 */
export function toEntry(kv) {
  return {
    value: fromBase64(kv.value),
    revision: kv.mod_revision,
    created: kv.create_revision ?? '0',
    version: kv.version ?? '0',
    lease: kv.lease,
  };
}

/**
 * Deletes the keys only if none was created after `revision`, and returns whether it has deleted them.
 * @param {Api.Interval} interval
 * @param {Api.Int64} revision
 */
export async function deleteIfNoneCreated(interval, revision) {
  const { succeeded = false } = await call('kv/txn', {
    compare: [{ ...interval, target: 'CREATE', result: 'LESS', create_revision: String(BigInt(revision) + 1n) }],
    success: [{ request_delete_range: interval }],
  });
  return succeeded;
}
