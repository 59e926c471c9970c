import { call } from '../client/gateway.js';
import { MAX_BULK_BYTES, readEntries, readRanges } from '../client/reads.js';
import { amount } from '../data/format.js';
import { prefixRange } from '../data/ranges.js';
import { useAccess } from '../state/access.js';
import { useQuery } from '../state/query.js';

/**
 * The keys that an action is for: the chosen ones, or else all of the prefix that the user may read.
 * @typedef {{ prefix: Bytes, keys?: Bytes[] }} Source
 */

/**
 * Reads the keys of a source in their order. A whole prefix is read at one revision.
 * @param {Source} source
 * @param {number} maxKeys
 * @returns {Query<[Bytes, Entry][] | null>} the data is null if the prefix is too large
 */
export function useSource({ prefix, keys }, maxKeys) {
  const { readableParts } = useAccess();
  return useQuery(async () => {
    if (keys) {
      return [...(await readEntries(keys.toSorted()))];
    }
    const { header, total } = await call('inspect/usage', { prefix: btoa(prefix), limit: 1 });
    return amount(total?.keys) > maxKeys || amount(total?.live_bytes) > MAX_BULK_BYTES
      ? null
      : [...(await readRanges(readableParts(prefixRange(prefix)), header.revision))];
  }, []);
}
