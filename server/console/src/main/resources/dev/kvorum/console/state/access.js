import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import { coveredParts } from '../data/ranges.js';

export const AccessContext = createContext(/** @type {Api.Access} */ ({}));

/** The user's rights. The member enforces them; the console uses them to offer only what will work. */
export function useAccess() {
  const {
    user = '',
    is_root: isRoot = false,
    auth_enabled: hasAuth = false,
    readable = [],
    writable = [],
  } = useContext(AccessContext);
  /**
   * @param {KeyRange} range
   * @param {Api.Interval[]} intervals
   */
  const covers = (range, intervals) =>
    isRoot || coveredParts(range, intervals).some((part) => part.start === range.start && part.end === range.end);
  return {
    user,
    isRoot,
    hasAuth,
    readable,
    writable,
    /** @param {KeyRange} range */
    readableParts: (range) => (isRoot ? [range] : coveredParts(range, readable)),
    /** @param {KeyRange} range */
    canRead: (range) => covers(range, readable),
    /** @param {KeyRange} range every write of the console compares first, so it also reads */
    canEdit: (range) => covers(range, readable) && covers(range, writable),
  };
}
