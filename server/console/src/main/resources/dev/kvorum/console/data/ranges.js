import { fromBase64 } from './bytes.js';

/**
 * @param {Bytes} prefix
 * @returns {KeyRange}
 */
export function prefixRange(prefix) {
  let last = prefix.length - 1;
  while (prefix[last] === '\xff') {
    last--;
  }
  const end = last < 0 ? null : prefix.slice(0, last) + String.fromCharCode(prefix.charCodeAt(last) + 1);
  return { start: prefix || '\0', end };
}

/** @param {Bytes} key */
export function singleKey(key) {
  return { start: key, end: `${key}\0` };
}

/** @param {KeyRange} range */
export function toInterval({ start, end }) {
  return { key: btoa(start), range_end: btoa(end ?? '\0') };
}

/**
 * @param {Api.Interval} interval
 * @returns {KeyRange}
 */
export function fromInterval(interval) {
  const start = fromBase64(interval.key) || '\0';
  const end = fromBase64(interval.range_end);
  return end ? { start, end: end === '\0' ? null : end } : singleKey(start);
}

/**
 * The parts of `range` that the intervals cover, in order, with adjacent parts joined.
 * @param {KeyRange} range
 * @param {Api.Interval[]} intervals
 */
export function coveredParts(range, intervals) {
  /** @type {KeyRange[]} */
  const parts = [];
  for (const other of intervals.map(fromInterval).sort((x, y) => (x.start < y.start ? -1 : 1))) {
    const start = other.start > range.start ? other.start : range.start;
    const end = isBefore(other.end, range.end) ? other.end : range.end;
    const last = parts.at(-1);
    if (!isBefore(start, end)) {
      continue;
    }
    if (!last || isBefore(last.end, start)) {
      parts.push({ start, end });
    } else if (isBefore(last.end, end)) {
      last.end = end;
    }
  }
  return parts;
}

/**
 * @param {Bytes | null} x
 * @param {Bytes | null} y
 */
function isBefore(x, y) {
  return x !== null && (y === null || x < y);
}
