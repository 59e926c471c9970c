import { byteToHex, encodeUtf8, hexToByte } from '../data/bytes.js';
import { Store } from './store.js';

function parseAddress() {
  const [, page = '', query = ''] = /^#\/([^?]*)\??(.*)$/s.exec(location.hash) ?? [];
  /** @type {Params} */
  const params = {};
  // URLSearchParams would replace the bytes that are not UTF-8.
  for (const [, name = '', value = ''] of query.matchAll(/(?:^|&)([a-z]+)=([^&]*)/g)) {
    params[name] = encodeUtf8(value).replace(/%[\da-f]{2}/gi, (match) => hexToByte(match.slice(1)));
  }
  return { page, params };
}

export const route = new Store(parseAddress());
window.addEventListener('hashchange', () => route.set(parseAddress()));

/**
 * Empty parameters are left out.
 * @param {string} page
 * @param {Params} params
 */
export function pageUrl(page, params = {}) {
  const pairs = Object.entries(params).flatMap(([name, value]) =>
    value ? `${name}=${value.replace(/[^\w/.~:-]/g, (byte) => `%${byteToHex(byte).toUpperCase()}`)}` : [],
  );
  return pairs.length ? `#/${page}?${pairs.join('&')}` : `#/${page}`;
}

/**
 * The current address with some parameters changed.
 * @param {Params} changes
 */
export function urlWith(changes) {
  return pageUrl(route.value.page, { ...route.value.params, ...changes });
}

/** @param {string} url */
export function navigate(url) {
  location.hash = url;
}
