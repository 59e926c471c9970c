import { call } from '../client/gateway.js';
import { a, div, fragment, li, mark, p, span, ul } from '../components/elements.js';
import { keyText } from '../components/names.js';
import { cursorPager, useCursor } from '../components/paging.js';
import { emptyState, whenLoaded } from '../components/states.js';
import { escapeKey, fromBase64, parseKey, printable, shortKey } from '../data/bytes.js';
import { amount, formatCount, plural } from '../data/format.js';
import { isSecretKey } from '../data/kubernetes.js';
import { useQuery } from '../state/query.js';
import { selectionUrl } from './address.js';

const PAGE_SIZE = 100;
const PAGE_MILLIS = 2000;
const CONTEXT_BYTES = 60;

/**
 * The member limits the work of one call, so a page can take several calls.
 * @param {Params} params
 * @param {Api.Base64 | undefined} start
 * @param {AbortSignal} signal
 */
async function searchPage(params, start, signal) {
  const typed = params.q ?? '';
  const request = {
    prefix: btoa(params.under ?? ''),
    pattern: btoa(params.regex ? typed : parseKey(printable(typed))),
    is_regex: Boolean(params.regex),
    ignore_case: !params.case,
    in_values: Boolean(params.values),
  };
  const deadline = performance.now() + PAGE_MILLIS;
  const page = { matches: /** @type {Api.Match[]} */ ([]), next: start, searched: 0, total: 0 };
  do {
    const response = await call('inspect/search', {
      ...request,
      start: page.next,
      limit: PAGE_SIZE - page.matches.length,
    });
    page.matches.push(...(response.matches ?? []));
    page.next = response.next;
    page.searched += amount(response.searched_keys);
    page.total = amount(response.total_keys);
  } while (page.next && page.matches.length < PAGE_SIZE && performance.now() < deadline && !signal.aborted);
  return page;
}

/**
 * @param {Bytes} bytes
 * @param {Api.Match} match
 */
function highlighted(bytes, { match_start: start = 0, match_end: end = 0 }) {
  const from = Math.max(0, start - CONTEXT_BYTES);
  return span(
    'key',
    from > 0 && '…',
    escapeKey(bytes.slice(from, start)),
    mark('', shortKey(bytes.slice(start, end))),
    shortKey(bytes.slice(end), CONTEXT_BYTES),
  );
}

/**
 * @param {Api.Match} match
 * @param {Params} params
 */
function result(match, params) {
  const key = fromBase64(match.key);
  const excerpt = isSecretKey(key)
    ? 'Hidden, because this can be a Kubernetes Secret'
    : highlighted(fromBase64(match.excerpt).replace(/[\t\r\n]/g, ' '), match);
  return li(
    '',
    a(
      { href: selectionUrl({ key }), 'aria-current': key === params.key },
      params.values ? [keyText(key), div('muted', excerpt)] : highlighted(key, match),
    ),
  );
}

/** @param {{ params: Params }} props */
export function SearchResults({ params }) {
  const cursor = useCursor();
  const query = useQuery((signal) => searchPage(params, cursor.start, signal), [cursor.start]);
  return whenLoaded(query, ({ matches, next, searched, total }) =>
    fragment(
      p(
        { class: 'result-count muted small', role: 'status' },
        `${plural(matches.length, 'match', 'matches')} in `,
        searched < total && `${formatCount(searched)} of `,
        plural(total, 'key'),
      ),
      matches.length > 0
        ? ul(
            'results',
            matches.map((match) => result(match, params)),
          )
        : emptyState('search', 'No matches', next ? 'The next page searches further keys.' : 'Try another pattern.'),
      cursorPager(cursor, next),
    ),
  );
}
