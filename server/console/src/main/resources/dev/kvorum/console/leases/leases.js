import { h } from 'preact';
import { call } from '../client/gateway.js';
import { a, div, dl, fragment, nav, span } from '../components/elements.js';
import { icon } from '../components/icon.js';
import { bar, card, stat } from '../components/layout.js';
import { keyLink, leaseLink } from '../components/names.js';
import { cursorPager, useCursor } from '../components/paging.js';
import { emptyState, whenLoaded } from '../components/states.js';
import { dataTable } from '../components/table.js';
import { fromBase64 } from '../data/bytes.js';
import { amount, formatCount, formatSeconds, plural } from '../data/format.js';
import { t } from '../language/language.js';
import { useQuery } from '../state/query.js';
import { pageUrl } from '../state/route.js';
import { RevokeButton } from './revoke.js';

/** @import { Column } from '../components/table.js' */

const PAGE_SIZE = 50;
const POLL_MILLIS = 2000;

/** @param {Api.Lease} lease */
function timeLeft({ remaining_seconds: seconds }) {
  return amount(seconds) < 0 ? t('Unknown') : formatSeconds(seconds);
}

export function LeaseList() {
  const cursor = useCursor();
  const query = useQuery(
    () => call('inspect/leases', { start: cursor.start, limit: PAGE_SIZE }),
    [cursor.start],
    POLL_MILLIS,
  );
  /** @type {Column<Api.Lease>[]} */
  const columns = [
    { title: 'ID', cell: (lease) => leaseLink(lease.id) },
    {
      title: t('First key'),
      kind: 'wide',
      cell: ({ keys }) => (keys ? keyLink(fromBase64(keys[0])) : span('muted', '–')),
    },
    { title: t('Keys'), kind: 'number', cell: (lease) => formatCount(lease.key_count) },
    { title: 'TTL', kind: 'number', cell: (lease) => formatSeconds(lease.granted_seconds) },
    {
      title: t('Time left'),
      cell: (lease) =>
        span(
          'status',
          bar([Math.max(0, amount(lease.remaining_seconds))], amount(lease.granted_seconds)),
          timeLeft(lease),
        ),
    },
    { title: t('Actions'), kind: 'actions', cell: (lease) => h(RevokeButton, { lease }) },
  ];
  return whenLoaded(query, ({ leases, next, total }) =>
    card(
      { title: plural(total, '{0} lease', '{0} leases') },
      leases
        ? dataTable(leases, columns, (lease) => ({ key: lease.id }))
        : emptyState('clock', t('No leases'), t('Leases whose keys you may read appear here.')),
      cursorPager(cursor, next),
    ),
  );
}

/** @param {{ id: Api.Int64 }} props */
export function LeaseDetail({ id }) {
  const cursor = useCursor();
  const query = useQuery(
    () => call('inspect/leases', { id, start: cursor.start, limit: PAGE_SIZE }),
    [cursor.start],
    POLL_MILLIS,
  );
  const lease = query.data?.leases?.[0];
  return fragment(
    div(
      'row',
      nav(
        { class: 'breadcrumbs grow', 'aria-label': t('Path') },
        a({ href: pageUrl('leases') }, t('All leases')),
        icon('right'),
        leaseLink(id),
      ),
      lease && h(RevokeButton, { lease }),
    ),
    whenLoaded(
      query,
      ({ next }) =>
        lease &&
        fragment(
          dl(
            'stats',
            stat(t('Time left'), timeLeft(lease)),
            stat('TTL', formatSeconds(lease.granted_seconds)),
            stat(t('Keys'), formatCount(lease.key_count)),
          ),
          div(
            'card',
            lease.keys
              ? dataTable(lease.keys, [{ title: t('Key'), kind: 'wide', cell: (key) => keyLink(fromBase64(key)) }])
              : emptyState('key', t('No keys'), t('No key is attached to this lease.')),
            cursorPager(cursor, next),
          ),
        ),
    ),
  );
}
