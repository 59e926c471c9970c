import { encodeUtf8, shortKey } from '../data/bytes.js';
import { formatId } from '../data/format.js';
import { fromInterval, prefixRange, singleKey } from '../data/ranges.js';
import { rich, t } from '../language/language.js';
import { pageUrl } from '../state/route.js';
import { a, bdi, nav, span } from './elements.js';
import { icon } from './icon.js';
import { badge } from './layout.js';

const MAX_CRUMBS = 8;

/**
 * Each segment is isolated, so right-to-left text cannot reorder the path.
 * @param {Bytes} key
 * @param {number} [maxBytes]
 */
export function keyText(key, maxBytes) {
  const text = shortKey(key, maxBytes);
  return span(
    { class: 'key', title: text },
    /[^ -~]/.test(text) ? text.split(/(\/)/).map((part) => bdi('', part)) : text,
  );
}

/** @param {Bytes} prefix */
export function prefixText(prefix) {
  return prefix ? keyText(prefix) : t('All keys');
}

/** @param {Bytes} key */
export function keyLink(key) {
  return a({ href: pageUrl('keys', { key }) }, keyText(key));
}

/** @param {Api.Int64} id */
export function leaseLink(id) {
  return a({ class: 'key', href: pageUrl('leases', { id: formatId(id) }) }, formatId(id));
}

/** @param {Api.Client} caller */
export function clientText({ client, user }) {
  return span('status', client && span('key', client), user && badge('neutral', nameText(user)));
}

/** @param {string} name of a user or a role */
export function nameText(name) {
  return bdi('', shortKey(encodeUtf8(name), 64));
}

/** @param {Api.Interval} interval */
export function intervalText(interval) {
  const { start, end } = fromInterval(interval);
  if (end === null) {
    return start === '\0' ? t('All keys') : span('', rich('{0} and all later keys', keyText(start)));
  }
  if (end === singleKey(start).end) {
    return keyText(start);
  }
  return end === prefixRange(start).end
    ? span('', keyText(start), ' ', span('muted small', t('prefix')))
    : span('', rich('{0} up to {1}', keyText(start), keyText(end)));
}

/**
 * Links to the prefixes of a path.
 * @param {Bytes} path
 * @param {(prefix: Bytes) => string} urlOf
 */
export function breadcrumbs(path, urlOf) {
  const segments = Array.from(path.slice(0, path.lastIndexOf('/') + 1).matchAll(/[^/]*\//g));
  const links = segments
    .slice(-MAX_CRUMBS)
    .map(({ 0: segment, index }) => [
      icon('right'),
      a({ href: urlOf(path.slice(0, index) + segment) }, keyText(segment, 32)),
    ]);
  return nav(
    { class: 'breadcrumbs', 'aria-label': t('Path') },
    a({ href: urlOf('') }, t('All keys')),
    segments.length > MAX_CRUMBS && '…',
    links,
  );
}
