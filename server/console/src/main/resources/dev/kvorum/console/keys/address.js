import { pageUrl, route } from '../state/route.js';

/** @param {Params} params */
export function searchParams({ q, under, values, regex, case: matchCase }) {
  return { q, under, values, regex, case: matchCase };
}

/**
 * The address of a key or a prefix, with the current search.
 * @param {{ key: Bytes, tab?: string } | { prefix: Bytes }} selection
 */
export function selectionUrl(selection) {
  return pageUrl('keys', { ...selection, ...searchParams(route.value.params) });
}
