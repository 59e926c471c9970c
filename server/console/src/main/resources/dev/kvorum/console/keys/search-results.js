import { call } from '../client/gateway.js';
import { changeBadge } from '../components/change-badge.js';
import { a, div, fragment, li, mark, p, span, ul } from '../components/elements.js';
import { keyText } from '../components/names.js';
import { cursorPager, useCursor } from '../components/paging.js';
import { emptyState, whenLoaded } from '../components/states.js';
import { escapeKey, fromBase64, parseKey, printable, shortKey } from '../data/bytes.js';
import { amount, formatCount, formatKeyCount, plural } from '../data/format.js';
import { isSecretKey } from '../data/kubernetes.js';
import { t } from '../language/language.js';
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
    include_deleted: true,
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
    ? t('Hidden, because this can be a Kubernetes Secret')
    : highlighted(fromBase64(match.excerpt).replace(/[\t\r\n]/g, ' '), match);
  return li(
    '',
    a(
      { href: selectionUrl({ key, tab: match.is_deleted ? 'history' : '' }), 'aria-current': key === params.key },
      match.is_deleted && [changeBadge('DELETED'), ' '],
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
        searched < total
          ? t(
              '{0} in {1} of {2}',
              plural(matches.length, '{0} match', '{0} matches'),
              formatCount(searched),
              formatKeyCount(total),
            )
          : t('{0} in {1}', plural(matches.length, '{0} match', '{0} matches'), formatKeyCount(total)),
      ),
      matches.length > 0
        ? ul(
            'results',
            matches.map((match) => result(match, params)),
          )
        : emptyState(
            'search',
            t('No matches'),
            next ? t('The next page searches further keys.') : t('Try another pattern.'),
          ),
      cursorPager(cursor, next),
    ),
  );
}
