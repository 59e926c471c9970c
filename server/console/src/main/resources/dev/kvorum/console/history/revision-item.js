import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../client/gateway.js';
import { changeBadge } from '../components/change-badge.js';
import { textButton } from '../components/controls.js';
import { a, div, h3, li, span } from '../components/elements.js';
import { keyText } from '../components/names.js';
import { cursorPager, useCursor } from '../components/paging.js';
import { whenLoaded } from '../components/states.js';
import { revisionTime } from '../components/time.js';
import { fromBase64 } from '../data/bytes.js';
import { amount, formatCount, formatKeyCount } from '../data/format.js';
import { DiffView } from '../keys/diff-view.js';
import { t } from '../language/language.js';
import { useQuery } from '../state/query.js';
import { pageUrl } from '../state/route.js';
import { changedKeys, confirmUndo } from './revert-dialog.js';

/** @import { ChangeKind } from '../components/change-badge.js' */

/** A revision within these limits shows its differences without a click. */
const MAX_OPEN_KEYS = 3;
const MAX_OPEN_BYTES = 64 * 1024;
const PAGE_KEYS = 10;

/** The last load of each lane. A page loads only four differences at a time, because the member's queue is short. */
const lanes = Array.from({ length: 4 }, () => /** @type {Promise<unknown>} */ (Promise.resolve()));

/**
 * @template T
 * @param {() => Promise<T>} load
 */
function inNextLane(load) {
  const loading = (lanes.shift() ?? Promise.resolve()).then(load);
  lanes.push(loading.catch(() => undefined));
  return loading;
}

/**
 * @param {Bytes} key
 * @param {ChangeKind} kind
 * @param {Api.Int64} revision
 */
function keyRow(key, kind, revision) {
  return div(
    'changed-key row',
    changeBadge(kind),
    a({ class: 'clip', href: pageUrl('keys', { key, tab: 'history', rev: revision }) }, keyText(key)),
  );
}

/** @param {{ prefix: Bytes, changes: Api.RevisionChanges, compacted?: Api.Int64, mayUndo: boolean }} props */
export function RevisionItem({ prefix, changes, compacted, mayUndo }) {
  const { revision, time, keys = [] } = changes;
  const count = changedKeys(changes);
  const isCompacted = amount(revision) <= amount(compacted);
  const [isOpen, setOpen] = useState(count <= MAX_OPEN_KEYS && amount(changes.value_bytes) <= MAX_OPEN_BYTES);
  return li(
    'card revision',
    div(
      'toolbar wrap',
      h3('', revisionTime(time)),
      span('muted grow', t('Revision {0}', revision), count > 1 && ` · ${formatKeyCount(count)}`),
      mayUndo && [
        textButton(t('Undo'), () => confirmUndo(prefix, changes, false), { icon: 'undo' }),
        textButton(t('Undo all from here'), () => confirmUndo(prefix, changes, true), { kind: 'quiet' }),
      ],
    ),
    isOpen && !isCompacted
      ? h(Differences, { prefix, revision, first: keys[0]?.key, count })
      : [
          keys.map(({ key, kind }) => keyRow(fromBase64(key), kind ?? 'UPDATED', revision)),
          (count > keys.length || !isCompacted) &&
            div(
              'pager',
              span('muted grow', count > keys.length && t('and {0} more', formatCount(count - keys.length))),
              !isCompacted && textButton(t('Show the differences'), () => setOpen(true)),
            ),
        ],
  );
}

/** @param {{ prefix: Bytes, revision: Api.Int64, first?: Api.Base64, count: number }} props */
function Differences({ prefix, revision, first, count }) {
  const cursor = useCursor();
  const request = {
    prefix: btoa(prefix),
    from_revision: String(BigInt(revision) - 1n),
    to_revision: revision,
    start: cursor.start ?? first,
    limit: Math.min(count, PAGE_KEYS),
  };
  /** @type {Query<Api.Calls['inspect/differences'][1]>} */
  const query = useQuery(
    async (signal, known) =>
      known ?? inNextLane(async () => (signal.aborted ? {} : call('inspect/differences', request))),
    [cursor.start],
  );
  return whenLoaded(query, ({ differences = [], next }) => [
    differences.map(({ key, before, after }) =>
      div(
        { key },
        keyRow(fromBase64(key), !after ? 'DELETED' : before ? 'UPDATED' : 'CREATED', revision),
        h(DiffView, { name: fromBase64(key), before: fromBase64(before?.value), after: fromBase64(after?.value) }),
      ),
    ),
    cursorPager(cursor, cursor.page === 0 && differences.length === count ? undefined : next),
  ]);
}
