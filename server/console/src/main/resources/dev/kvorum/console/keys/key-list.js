import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../client/gateway.js';
import { iconButton, textButton } from '../components/controls.js';
import { openDialog } from '../components/dialog.js';
import { a, div, input, label, span } from '../components/elements.js';
import { keyText } from '../components/names.js';
import { cursorPager, useCursor } from '../components/paging.js';
import { emptyState, whenLoaded } from '../components/states.js';
import { dataTable } from '../components/table.js';
import { revisionTime } from '../components/time.js';
import { fromBase64, shortKey } from '../data/bytes.js';
import { amount, formatBytes, formatCount } from '../data/format.js';
import { prefixRange, singleKey } from '../data/ranges.js';
import { t } from '../language/language.js';
import { useAccess } from '../state/access.js';
import { useQuery } from '../state/query.js';
import { navigate, pageUrl } from '../state/route.js';
import { copyButtons } from '../transfer/copy-dialog.js';
import { DeleteDialog } from '../transfer/delete-dialog.js';
import { ExportDialog } from '../transfer/export-dialog.js';
import { ImportDialog } from '../transfer/import-dialog.js';
import { selectionUrl } from './address.js';

const PAGE_SIZE = 50;
const POLL_MILLIS = 4000;

/**
 * A search that matches every key gives the readable keys with their sizes, and reads no value.
 * @param {Bytes} prefix
 * @param {Api.Base64 | undefined} start
 */
async function loadPage(prefix, start) {
  const request = { prefix: btoa(prefix), pattern: btoa('^'), is_regex: true, start, limit: PAGE_SIZE };
  const { matches = [], next } = await call('inspect/search', request);
  const { times = [] } = await call('inspect/times', { revisions: matches.map((match) => match.mod_revision) });
  const rows = matches.map(({ key, mod_revision: revision, value_bytes: size }) => ({
    key: fromBase64(key),
    size,
    time: times.find(
      (time) => amount(time.first_revision) <= amount(revision) && amount(revision) <= amount(time.last_revision),
    ),
  }));
  return { rows, next };
}

/**
 * All keys below a prefix, and the actions for the chosen ones or for all.
 * @param {{ prefix: Bytes }} props
 */
export function KeyList({ prefix }) {
  const { canEdit, isRoot, writable } = useAccess();
  const cursor = useCursor();
  const [selection, setSelection] = useState(/** @type {Set<Bytes>} */ (new Set()));
  const query = useQuery(() => loadPage(prefix, cursor.start), [cursor.start], POLL_MILLIS);
  const rows = query.data?.rows ?? [];
  const keys = selection.size > 0 ? [...selection] : undefined;
  const mayWrite = isRoot || writable.length > 0;
  const mayDelete = keys ? keys.every((key) => canEdit(singleKey(key))) : canEdit(prefixRange(prefix));
  const clear = () => setSelection(new Set());

  /**
   * @param {string} title
   * @param {typeof rows} some
   */
  function selector(title, some) {
    const checked = some.length > 0 && some.every(({ key }) => selection.has(key));
    function onChange() {
      const changed = new Set(selection);
      some.forEach(({ key }) => (checked ? changed.delete(key) : changed.add(key)));
      setSelection(changed);
    }
    return label('checkbox', input({ type: 'checkbox', 'aria-label': title, checked, onChange }));
  }

  /** @param {Bytes} to */
  function showCopies(to) {
    clear();
    navigate(pageUrl('keys', { prefix: to }));
  }

  const toolbar = div(
    'toolbar wrap',
    selector(t('Select all keys of this page'), rows),
    span('muted grow', keys ? t('{0} selected', formatCount(keys.length)) : t('All keys of the prefix')),
    keys && iconButton('close', t('Clear the selection'), clear),
    rows.length > 0 && [
      mayWrite && copyButtons({ prefix, keys }, prefix, showCopies, mayDelete),
      textButton(t('Export'), () => openDialog(h(ExportDialog, { prefix, keys }))),
    ],
    keys
      ? mayDelete &&
          textButton(t('Delete'), () => openDialog(h(DeleteDialog, { source: { prefix, keys }, onDone: clear })))
      : mayWrite && textButton(t('Import'), () => openDialog(h(ImportDialog, null))),
  );

  return div(
    'card key-list',
    toolbar,
    whenLoaded(query, ({ next }) => [
      rows.length === 0
        ? emptyState('key', t('No keys'), t('The history shows keys that were deleted.'))
        : dataTable(
            rows,
            [
              {
                title: t('Selection'),
                kind: 'actions',
                cell: (row) => selector(t('Select {0}', shortKey(row.key)), [row]),
              },
              {
                title: t('Key'),
                kind: 'wide',
                cell: ({ key }) => a({ href: selectionUrl({ key }) }, keyText(key.slice(prefix.length) || key)),
              },
              { title: t('Size'), kind: 'number', cell: ({ size }) => formatBytes(size) },
              { title: t('Modified'), cell: ({ time }) => revisionTime(time) },
            ],
            ({ key }) => ({ key }),
          ),
      cursorPager(cursor, next),
    ]),
  );
}
