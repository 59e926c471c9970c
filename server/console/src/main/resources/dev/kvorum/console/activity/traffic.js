import { a, div, dl, fragment, p, span } from '../components/elements.js';
import { badge, bar, card, stat } from '../components/layout.js';
import { clientText, keyText } from '../components/names.js';
import { emptyState } from '../components/states.js';
import { dataTable } from '../components/table.js';
import { fromBase64 } from '../data/bytes.js';
import {
  amount,
  formatBytes,
  formatCompact,
  formatCount,
  formatNanos,
  formatPercent,
  formatSeconds,
  plural,
} from '../data/format.js';
import { t } from '../language/language.js';
import { pageUrl, route, urlWith } from '../state/route.js';
import { delaysCard } from './delays.js';

/** @import { Amount } from '../data/format.js' */

const TOP_ROWS = 6;

/** @param {Api.Traffic} row */
const requestsOf = (row) => amount(row.reads) + amount(row.writes);

/** @param {Api.Traffic} row */
const bytesOf = (row) => amount(row.received_bytes) + amount(row.sent_bytes);

/** @param {Api.Traffic} row */
const meanTime = (row) => (requestsOf(row) ? formatNanos(amount(row.nanos) / requestsOf(row)) : '–');

/** @param {Bytes} name */
function prefixLink(name) {
  return a({ href: pageUrl('keys', { prefix: name }) }, keyText(name));
}

/**
 * @param {Api.Top} top
 * @param {string} order
 */
export function trafficCards(top, order) {
  const { total = {}, prefixes = [], clients = [], methods = [], delays = [], window_millis: millis } = top;
  const showsAll = Boolean(route.value.params.all);
  const perSecond = (/** @type {Amount | undefined} */ value) => (1000 * amount(value)) / (amount(millis) || 1);
  const weigh = (/** @type {Api.Traffic} */ row) =>
    order === 'TIME' ? amount(row.nanos) : order === 'BYTES' ? bytesOf(row) : requestsOf(row);

  /**
   * @param {string} title
   * @param {Api.Traffic[]} rows
   * @param {(name: Bytes, user?: string) => Children} showName
   */
  const ranking = (title, rows, showName) =>
    rows.length > 0 &&
    card(
      {
        title,
        aside:
          rows.length > TOP_ROWS &&
          a(
            { class: 'link', href: urlWith({ all: showsAll ? '' : '1' }) },
            showsAll ? t('Show fewer') : t('Show {0}', rows.length),
          ),
      },
      dataTable(showsAll ? rows : rows.slice(0, TOP_ROWS), [
        {
          title: t('Name'),
          kind: 'wide',
          cell: ({ name, user }) => (name || user ? showName(fromBase64(name), user) : span('muted', t('All others'))),
        },
        {
          title: t('Share'),
          cell: (row) =>
            span('status', bar([weigh(row)], weigh(total)), formatPercent(weigh(row) / (weigh(total) || 1))),
        },
        { title: t('Reads/s'), kind: 'number', cell: (row) => formatCompact(perSecond(row.reads)) },
        { title: t('Writes/s'), kind: 'number', cell: (row) => formatCompact(perSecond(row.writes)) },
        { title: t('Bytes/s'), kind: 'number', cell: (row) => formatBytes(perSecond(bytesOf(row))) },
        { title: t('Mean time'), kind: 'number', cell: meanTime },
        {
          title: t('Errors'),
          kind: 'number',
          cell: (row) => (row.errors ? badge('critical', formatCount(row.errors)) : span('muted', '0')),
        },
      ]),
    );

  return fragment(
    dl(
      'stats',
      stat(
        t('Reads'),
        `${formatCompact(perSecond(total.reads))}/s`,
        t('{0} in {1}', formatCount(total.reads), formatSeconds(amount(millis) / 1000)),
      ),
      stat(
        t('Writes'),
        `${formatCompact(perSecond(total.writes))}/s`,
        t('{0} in {1}', formatCount(total.writes), formatSeconds(amount(millis) / 1000)),
      ),
      stat(
        t('Sent'),
        `${formatBytes(perSecond(total.sent_bytes))}/s`,
        t('{0}/s received', formatBytes(perSecond(total.received_bytes))),
      ),
      stat(t('Mean time'), meanTime(total), plural(total.errors, '{0} error', '{0} errors')),
    ),
    requestsOf(total) === 0 &&
      div('card', emptyState('activity', t('No requests'), t('No client has sent a request in this period.'))),
    delaysCard(delays),
    ranking(t('Prefixes'), prefixes, prefixLink),
    ranking(t('Clients'), clients, (client, user) => clientText({ client, user })),
    ranking(t('Methods'), methods, (name) => name),
    p(
      'muted small',
      t(
        'Under high load, these figures are estimates. A prefix does not include longer prefixes that have their own row.',
      ),
    ),
  );
}
