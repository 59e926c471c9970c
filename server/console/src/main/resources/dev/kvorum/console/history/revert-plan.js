import { call } from '../client/gateway.js';
import { ABSENT } from '../client/kv.js';
import { MAX_BULK_BYTES, MAX_BULK_KEYS, leaseSeconds } from '../client/reads.js';
import { shrinkingFirst } from '../client/writes.js';
import { fromBase64 } from '../data/bytes.js';
import { t } from '../language/language.js';

/** @import { Skip, Write } from '../client/writes.js' */

/**
 * @typedef {object} Revert
 * @property {Bytes} prefix
 * @property {Api.Int64} to the revision whose values are restored
 * @property {Api.Int64} [through] the last revision to undo; without it, all later changes are undone
 * @property {boolean} [dropsLostLeases] whether a key whose lease is gone is restored without a lease
 */

/**
 * @typedef {object} Plan
 * @property {(Write & { current: Bytes | null })[]} writes in the order in which to write them
 * @property {Skip[]} skips
 * @property {boolean} [hasLostLeases]
 * @property {boolean} [hasLaterWrites]
 */

/**
 * Undefined stands for an absent key.
 * @param {Api.KeyValue | undefined} one
 * @param {Api.KeyValue | undefined} other
 */
function haveSameContent(one, other) {
  return one && other ? one.value === other.value && one.lease === other.lease : one === other;
}

/**
 * The keys whose content the undone revisions have changed.
 * @param {Revert} revert
 * @param {AbortSignal} [signal]
 * @returns {Promise<Api.Difference[] | null>} null if they are too many
 */
async function readAffected({ prefix, to, through }, signal) {
  const request = { prefix: btoa(prefix), from_revision: to, to_revision: through, with_current: Boolean(through) };
  const affected = [];
  let bytes = 0;
  /** @type {Api.Base64 | undefined} */
  let start;
  do {
    signal?.throwIfAborted();
    const { differences = [], next } = await call('inspect/differences', { ...request, start, limit: 1000 });
    for (const { key, before, after, current } of differences) {
      if (!haveSameContent(before, after)) {
        affected.push({ key, before, after, current: through ? current : after });
        bytes += key.length + (before?.value?.length ?? 0) + (after?.value?.length ?? 0);
      }
    }
    if (affected.length > MAX_BULK_KEYS || bytes > MAX_BULK_BYTES) {
      return null;
    }
    start = next;
  } while (start);
  return affected;
}

/**
 * Decides what a revert does with each key, by the rules of `etcdctl revert`. `RevertRulesTest` runs both on the same
 * cases. A key is written only if the undone version is still current.
 * @param {Revert} revert
 * @param {(key: Bytes) => boolean} mayWrite
 * @param {AbortSignal} [signal]
 * @returns {Promise<Plan | null>} null if the revert is too large for the console
 */
export async function planRevert(revert, mayWrite, signal) {
  const affected = await readAffected(revert, signal);
  if (!affected) {
    return null;
  }
  /** @type {Map<Api.Int64, boolean>} */
  const lostLeases = new Map();
  /** @type {Plan} */
  const plan = { writes: [], skips: [] };
  for (const { key: encoded, before, after, current } of affected) {
    if (haveSameContent(before, current)) {
      continue;
    }
    if (before?.lease && !lostLeases.has(before.lease)) {
      signal?.throwIfAborted();
      lostLeases.set(before.lease, (await leaseSeconds(before.lease)).left < 0);
    }
    const key = fromBase64(encoded);
    const isLeaseLost = lostLeases.get(before?.lease ?? '') ?? false;
    const wanted = before && isLeaseLost && revert.dropsLostLeases ? { ...before, lease: undefined } : before;
    plan.hasLostLeases ||= isLeaseLost;
    if (haveSameContent(wanted, current)) {
      continue;
    }
    if (after?.mod_revision !== current?.mod_revision) {
      const reason = current
        ? t('It was written later, at revision {0}.', current.mod_revision)
        : t('It was deleted later.');
      plan.skips.push({ key, reason });
      plan.hasLaterWrites = true;
    } else if (isLeaseLost && !revert.dropsLostLeases) {
      plan.skips.push({ key, reason: t('Its lease is gone.') });
    } else if (!mayWrite(key)) {
      plan.skips.push({ key, reason: t('Your roles do not let you write it.') });
    } else {
      plan.writes.push({
        key,
        revision: current?.mod_revision ?? ABSENT,
        value: wanted ? fromBase64(wanted.value) : null,
        lease: wanted?.lease,
        current: current ? fromBase64(current.value) : null,
      });
    }
  }
  return { ...plan, writes: shrinkingFirst(plan.writes) };
}
