import { h } from 'preact';
import { useMemo } from 'preact/hooks';
import { call } from '../client/gateway.js';
import { textButton } from '../components/controls.js';
import { openDialog } from '../components/dialog.js';
import { a, button, div, form, fragment, input, label, p, ul } from '../components/elements.js';
import { submitHandler } from '../components/form.js';
import { prefixText } from '../components/names.js';
import { cursorPager, useCursor } from '../components/paging.js';
import { emptyState, notice, whenLoaded } from '../components/states.js';
import { localTime } from '../components/time.js';
import { amount } from '../data/format.js';
import { coveredParts, prefixRange } from '../data/ranges.js';
import { rich, t } from '../language/language.js';
import { useAccess } from '../state/access.js';
import { refreshAll, useQuery } from '../state/query.js';
import { navigate, urlWith } from '../state/route.js';
import { BackupCommand, historyCommand } from './commands.js';
import { RevertDialog } from './revert-dialog.js';
import { RevisionItem } from './revision-item.js';

const PAGE_SIZE = 20;
const POLL_MILLIS = 3000;

/**
 * The revisions that have changed a prefix, the newest first.
 * @param {{ prefix: Bytes, params: Params }} props
 */
export function PrefixHistory({ prefix, params }) {
  const atMillis = /^[1-9]\d{0,13}$/.test(params.at ?? '') ? Number(params.at) : undefined;
  const openedMillis = useMemo(Date.now, []);

  /** @param {string} text of the time field. It includes its whole second, because the list shows no milliseconds. */
  const showTime = (text) => navigate(urlWith({ at: String(new Date(text).getTime() + 999 || '') }));

  return fragment(
    form(
      { class: 'row wrap', onSubmit: submitHandler((values) => showTime(values('time'))) },
      label(
        'row wrap muted',
        t('Changes up to'),
        input({
          key: atMillis,
          type: 'datetime-local',
          name: 'time',
          step: 1,
          required: true,
          defaultValue: localTime(atMillis ?? openedMillis),
        }),
      ),
      button('button', t('Show')),
      atMillis && a({ class: 'button quiet', href: urlWith({ at: '' }) }, t('Show the newest')),
    ),
    h(RevisionList, { key: atMillis, prefix, atMillis }),
  );
}

/**
 * @param {Bytes} prefix
 * @param {number | undefined} atMillis
 * @param {Api.Int64 | undefined} before
 */
async function loadPage(prefix, atMillis, before) {
  const moment = atMillis && !before ? await call('inspect/times', { time_millis: String(atMillis) }) : undefined;
  const end = moment ? String(BigInt(moment.highest_revision ?? '0') + 1n) : before;
  return {
    moment,
    ...(await call('inspect/changes', { prefix: btoa(prefix), before_revision: end, limit: PAGE_SIZE })),
  };
}

/** @param {{ prefix: Bytes, atMillis?: number }} props */
function RevisionList({ prefix, atMillis }) {
  const cursor = useCursor();
  const { isRoot, writable } = useAccess();
  const mayUndo = isRoot || coveredParts(prefixRange(prefix), writable).length > 0;
  const query = useQuery(() => loadPage(prefix, atMillis, cursor.start), [cursor.start]);
  return whenLoaded(query, ({ header, moment, revisions = [], more, compact_revision: compacted }) =>
    fragment(
      !atMillis && cursor.page === 0 && h(NewerChanges, { prefix, after: header.revision }),
      atMillis && moment && mayUndo && momentNotice(prefix, atMillis, moment, revisions[0]),
      revisions.length === 0
        ? div('card', emptyState('clock', t('No changes'), t('Changes of the keys that you may read appear here.')))
        : ul(
            'stack',
            revisions.map((changes) => h(RevisionItem, { key: changes.revision, prefix, changes, compacted, mayUndo })),
          ),
      compacted &&
        (!more || amount(revisions.at(-1)?.revision) <= amount(compacted)) && [
          p('muted small', t('Before revision {0}, only the last write of each remaining key is listed.', compacted)),
          h(BackupCommand, { command: (flags) => historyCommand(prefix, compacted, flags) }),
        ],
      cursorPager(cursor, more ? revisions.at(-1)?.revision : undefined),
    ),
  );
}

/**
 * The list does not move by itself, or a click could undo another change than the one that the user has read.
 * @param {{ prefix: Bytes, after?: Api.Int64 }} props
 */
function NewerChanges({ prefix, after }) {
  /** @type {Query<boolean>} */
  const query = useQuery(
    async (_, isFound) =>
      isFound ||
      'revisions' in (await call('inspect/changes', { prefix: btoa(prefix), after_revision: after, limit: 1 })),
    [after],
    POLL_MILLIS,
  );
  return div(
    { class: 'newer-changes', role: 'status' },
    query.data && textButton(t('Show newer changes'), refreshAll, { icon: 'up' }),
  );
}

/**
 * Offers to revert to a moment, unless a change of the prefix may lie on either side of it.
 * @param {Bytes} prefix
 * @param {number} millis
 * @param {Api.Times} moment
 * @param {Api.RevisionChanges | undefined} newest the last change that may be before the moment
 */
function momentNotice(prefix, millis, { lowest_revision: lowest = '1', highest_revision: highest = '1' }, newest) {
  if (amount(newest?.revision) > amount(lowest)) {
    return notice('warning', t('It is unknown whether the first change below is before this time. Choose a change.'));
  }
  const subject = rich('{0} goes back to {1}.', prefixText(prefix), localTime(millis));
  const revert = () =>
    openDialog(h(RevertDialog, { prefix, to: highest, title: t('Undo all later changes?'), subject }));
  return div('row', textButton(t('Go back to this moment'), revert, { icon: 'undo' }));
}
