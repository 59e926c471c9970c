import { t } from '../language/language.js';
import { asError, call } from './gateway.js';
import { ABSENT, readEntry } from './kv.js';

/**
 * A write that takes effect only if the key is still at `revision`.
 * @typedef {object} Write
 * @property {Bytes} key
 * @property {Api.Int64} revision `ABSENT` if the key must not exist
 * @property {Bytes | null} value null deletes the key
 * @property {Api.Int64} [lease]
 * @property {boolean} [keepsLease] whether the key keeps the lease that it has
 */

/** @typedef {{ key: Bytes, reason: string }} Skip */

/** etcd's default limits. A member does not publish its own. */
const BATCH_KEYS = 128;
const BATCH_BYTES = 2 ** 20;

const TOO_MUCH = /too many operations|too large|larger than max|HTTP status 413/;

/**
 * Whether a smaller request may succeed.
 * @param {unknown} thrown
 */
export function isTooMuch(thrown) {
  return TOO_MUCH.test(String(asError(thrown).cause));
}

/**
 * Writes all or nothing, and returns whether it has written.
 * @param {Write[]} writes
 * @param {Pick<Write, 'key' | 'revision'>[]} [unchanged] further keys that must be at their revisions
 */
export async function writeAtomically(writes, unchanged = []) {
  const { succeeded = false } = await call('kv/txn', {
    compare: [...writes, ...unchanged].map(({ key, revision }) => ({
      key: btoa(key),
      target: 'MOD',
      result: 'EQUAL',
      mod_revision: revision,
    })),
    success: writes.map(({ key, value, lease, keepsLease }) =>
      value === null
        ? { request_delete_range: { key: btoa(key) } }
        : { request_put: { key: btoa(key), value: btoa(value), lease, ignore_lease: keepsLease } },
    ),
  });
  return succeeded;
}

/**
 * Writes only if the key is still at `revision`, and returns whether it was. The key keeps its lease.
 * @param {Bytes} key
 * @param {Bytes | null} value null deletes the key
 * @param {Api.Int64} revision
 */
export function writeIfUnchanged(key, value, revision) {
  return writeAtomically([{ key, value, revision, keepsLease: revision !== ABSENT }]);
}

/**
 * Creates a key with a new lease, unless the key exists, and returns whether it has.
 * @param {Bytes} key
 * @param {Bytes} value
 * @param {number} ttl in seconds
 */
export async function createWithTtl(key, value, ttl) {
  const { ID: lease } = await call('lease/grant', { TTL: ttl });
  const isCreated = await writeAtomically([{ key, value, lease, revision: ABSENT }]);
  if (!isCreated) {
    await call('lease/revoke', { ID: lease });
  }
  return isCreated;
}

/**
 * Divides writes into transactions within the default limits.
 * @param {Write[]} writes
 */
export function toBatches(writes) {
  /** @type {Write[][]} */
  const batches = [];
  let bytes = Infinity;
  for (const write of writes) {
    const size = 2 * write.key.length + (write.value?.length ?? 0);
    if (bytes + size > BATCH_BYTES || batches.at(-1)?.length === BATCH_KEYS) {
      batches.push([]);
      bytes = 0;
    }
    batches.at(-1)?.push(write);
    bytes += size;
  }
  return batches;
}

/**
 * Null after a success, or the reason for a failure that a part of the writes may not have.
 * @param {Write[]} writes
 */
async function tryWrite(writes) {
  try {
    return (await writeAtomically(writes)) ? null : t('It has changed after the plan.');
  } catch (thrown) {
    // A put with a lease needs the permission to write all keys of that lease.
    const concernsLease =
      /lease not found|permission denied/.test(String(asError(thrown).cause)) && writes.some(({ lease }) => lease);
    if (isTooMuch(thrown) || concernsLease) {
      return asError(thrown).message;
    }
    throw thrown;
  }
}

/** @param {Write} write */
async function isDone({ key, value, lease }) {
  const entry = await readEntry(key);
  return entry ? entry.value === value && entry.lease === lease : value === null;
}

/**
 * Writes as `etcdctl revert` does: a transaction that fails is halved, until the keys that cause the failure are found.
 * @param {Write[]} writes
 * @returns {Promise<Skip[]>} the keys that were not written
 */
export async function writeInBatches(writes) {
  /** @type {Skip[]} */
  const skips = [];
  let written = 0;

  /** @param {Write[]} batch */
  async function commit(batch) {
    const reason = await tryWrite(batch);
    const only = batch.length === 1 ? batch[0] : undefined;
    if (reason === null || (only && (await isDone(only)))) {
      written += batch.length;
    } else if (only) {
      skips.push({ key: only.key, reason });
    } else {
      await commit(batch.slice(0, batch.length >> 1));
      await commit(batch.slice(batch.length >> 1));
    }
  }

  try {
    for (const batch of toBatches(writes)) {
      await commit(batch);
    }
  } catch (thrown) {
    const { message } = asError(thrown);
    throw written > 0 ? new Error(t('Stopped after {0} of {1} keys. {2}', written, writes.length, message)) : thrown;
  }
  return skips;
}

/**
 * Puts the writes that add nothing first. So if the result fits a quota, each step towards it does.
 * @template {Write & { current: Bytes | null }} Planned
 * @param {Planned[]} writes
 */
export function shrinkingFirst(writes) {
  const grows = (/** @type {Planned} */ { value, current }) => Number((value?.length ?? -1) > (current?.length ?? -1));
  return writes.toSorted((one, other) => grows(one) - grows(other));
}
