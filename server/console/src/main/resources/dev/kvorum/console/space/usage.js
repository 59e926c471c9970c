import { call } from '../client/gateway.js';
import { fromBase64 } from '../data/bytes.js';
import { amount } from '../data/format.js';
import { pageUrl, urlWith } from '../state/route.js';

/** @typedef {'BYTES' | 'KEYS'} Measure */

/**
 * @typedef {object} Level
 * @property {Bytes} prefix
 * @property {Api.Sums} total
 * @property {(Api.Child & { level?: Level })[]} children the largest first
 * @property {boolean} isPartial whether some children were not examined
 */

const TOP_CHILDREN = 50;
const NESTED_CHILDREN = 16;
const MIN_NESTED_SHARE = 0.04;
const MAX_PAGES = 5;

/**
 * @param {Api.Sums | undefined} sums
 * @param {Measure} measure
 */
export function weightOf(sums, measure) {
  return measure === 'KEYS' ? amount(sums?.keys) : amount(sums?.live_bytes) + amount(sums?.history_bytes);
}

/** @param {Api.Child} child */
export function childUrl({ key, is_prefix: isPrefix }) {
  return isPrefix ? urlWith({ prefix: fromBase64(key) }) : pageUrl('keys', { key: fromBase64(key) });
}

/**
 * @param {Bytes} prefix
 * @param {Measure} order
 * @param {number} limit
 * @returns {Promise<Level>}
 */
async function loadLevel(prefix, order, limit) {
  const request = { prefix: btoa(prefix), order, limit, include_deleted: order === 'BYTES' };
  let page = await call('inspect/usage', request);
  const children = page.children ?? [];
  for (let pages = 1; page.next && pages < MAX_PAGES; pages++) {
    page = await call('inspect/usage', { ...request, start: page.next });
    children.push(...(page.children ?? []));
  }
  children.sort((x, y) => weightOf(y.sums, order) - weightOf(x.sums, order));
  return { prefix, total: page.total ?? {}, children: children.slice(0, limit), isPartial: Boolean(page.next) };
}

/**
 * A level, and the levels below its large children. If all keys start with a slash, that level is skipped.
 * @param {Bytes} prefix
 * @param {Measure} measure
 * @param {AbortSignal} signal
 */
export async function loadUsage(prefix, measure, signal) {
  let level = await loadLevel(prefix, measure, TOP_CHILDREN);
  if (!prefix && level.children.length === 1 && level.children[0]?.key === btoa('/')) {
    level = await loadLevel('/', measure, TOP_CHILDREN);
  }
  for (const child of level.children) {
    signal.throwIfAborted();
    if (child.is_prefix && weightOf(child.sums, measure) >= MIN_NESTED_SHARE * weightOf(level.total, measure)) {
      child.level = await loadLevel(fromBase64(child.key), measure, NESTED_CHILDREN);
    }
  }
  return level;
}
