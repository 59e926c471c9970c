import { h } from 'preact';
import { call } from '../client/gateway.js';
import { deleteIfNoneCreated } from '../client/kv.js';
import { textButton } from '../components/controls.js';
import { ask } from '../components/dialog.js';
import { div, fragment, p, span } from '../components/elements.js';
import { badge, card } from '../components/layout.js';
import { clientText, keyLink, keyText, leaseLink } from '../components/names.js';
import { cursorPager, useCursor } from '../components/paging.js';
import { emptyState, notice, whenLoaded } from '../components/states.js';
import { dataTable } from '../components/table.js';
import { fromBase64 } from '../data/bytes.js';
import { amount, formatCount, plural } from '../data/format.js';
import { singleKey } from '../data/ranges.js';
import { rich, t } from '../language/language.js';
import { useAccess } from '../state/access.js';
import { useQuery } from '../state/query.js';

/** @param {{ prefix: Bytes }} props */
export function LockList({ prefix }) {
  const cursor = useCursor();
  const query = useQuery(
    () => call('inspect/locks', { prefix: btoa(prefix), start: cursor.start, limit: 25 }),
    [cursor.start],
    2000,
  );
  return whenLoaded(query, ({ locks, next }) =>
    fragment(
      locks?.map((lock) => h(LockCard, { key: lock.name, lock })) ??
        div(
          'card',
          emptyState(
            'lock',
            t('No locks or elections'),
            next
              ? t('The next page examines further keys.')
              : t('Locks that you may read appear here, with their holders and waiters.'),
          ),
        ),
      cursorPager(cursor, next),
    ),
  );
}

/** @param {Api.Contender} holder */
function confirmRelease({ key, create_revision: created }) {
  async function onSubmit() {
    if (!(await deleteIfNoneCreated({ key }, created))) {
      throw new Error(t('The client has asked for the lock again in the meantime, so nothing was deleted.'));
    }
  }
  ask(
    {
      title: t('Release the lock and delete 1 key?'),
      action: t('Release'),
      destroys: true,
      done: t('Released the lock'),
      onSubmit,
    },
    p('callout', keyText(fromBase64(key))),
    notice(
      'warning',
      t(
        'The next waiter takes over at once. A holder that is still running may not notice, and both may then work at the same time.',
      ),
    ),
  );
}

/** @param {{ lock: Api.Lock }} props */
function LockCard({ lock }) {
  const { canEdit } = useAccess();
  const { holder, blocker, waiters = [], is_election: isElection } = lock;
  const holderCount = holder ? 1 + amount(lock.sharing_count) : 0;
  const rows = (holder ? [holder, ...waiters] : waiters).map((contender, index) => ({
    ...contender,
    place: index + 1 - holderCount,
  }));
  const unlisted = amount(lock.waiter_count) - waiters.length;
  const title = span(
    'row',
    span('clip', keyText(fromBase64(lock.name))),
    badge('neutral', isElection ? t('Election') : t('Lock')),
  );
  const aside = [
    t('{0} waiting', formatCount(amount(lock.waiter_count) - amount(lock.sharing_count))),
    holder &&
      !lock.is_truncated &&
      canEdit(singleKey(fromBase64(holder.key))) &&
      textButton(t('Release'), () => confirmRelease(holder)),
  ];
  return card(
    { title, aside },
    blocker && notice('neutral', rich('All contenders wait for {0}', keyLink(fromBase64(blocker.key)))),
    dataTable(rows, [
      {
        title: t('State'),
        cell: ({ place }) =>
          place > 0 ? badge('neutral', t('Waiter {0}', place)) : badge('good', isElection ? t('Leader') : t('Holder')),
      },
      { title: t('Lease'), cell: ({ lease }) => lease && leaseLink(lease) },
      {
        title: isElection ? t('Value') : t('Key'),
        kind: 'wide',
        cell: ({ key, value }) => keyText(fromBase64(isElection ? value : key)),
      },
      { title: t('Client'), cell: (row) => (row.client || row.user ? clientText(row) : span('muted', t('Unknown'))) },
      { title: t('Since revision'), kind: 'number', cell: (row) => row.create_revision },
    ]),
    unlisted > 0 && p('card-note', t('And {0}.', plural(unlisted, '{0} more waiter', '{0} more waiters'))),
  );
}
