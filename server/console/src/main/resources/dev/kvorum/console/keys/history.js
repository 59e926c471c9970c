import { h } from 'preact';
import { useRef } from 'preact/hooks';
import { call } from '../client/gateway.js';
import { readEntry } from '../client/kv.js';
import { changeBadge } from '../components/change-badge.js';
import { choiceLinks, chosen, textButton } from '../components/controls.js';
import { a, div, fragment, h3, li, nav, p, span, ul } from '../components/elements.js';
import { badge } from '../components/layout.js';
import { cursorPager, useCursor } from '../components/paging.js';
import { emptyState, whenLoaded } from '../components/states.js';
import { revisionTime } from '../components/time.js';
import { formatBytes } from '../data/format.js';
import { t } from '../language/language.js';
import { useQuery } from '../state/query.js';
import { urlWith } from '../state/route.js';
import { confirmRevert } from './dialogs.js';
import { DiffView } from './diff-view.js';
import { ValueView } from './value-view.js';

const PAGE_SIZE = 25;

/** @typedef {{ name: Bytes, current: Entry | null, isEditable: boolean }} HistoryProps */

/** @param {HistoryProps & { revision?: string }} props */
export function KeyHistory({ revision, ...props }) {
  const cursor = useCursor();
  const query = useQuery(
    () => call('inspect/versions', { key: btoa(props.name), before_revision: cursor.start, limit: PAGE_SIZE }),
    [cursor.start],
    2000,
  );
  // A new version must not replace the one that the user is reading.
  const first = useRef(/** @type {Api.Int64 | undefined} */ (undefined));
  first.current ??= query.data?.versions?.[0]?.revision;
  const selected = revision && /^[1-9]\d{0,17}$/.test(revision) ? revision : first.current;

  /** @param {Api.Version} version */
  function item(version) {
    const note = version.is_deletion
      ? changeBadge('DELETED')
      : version.revision === props.current?.revision
        ? badge('good', t('Current'))
        : span('muted small', formatBytes(version.value_bytes));
    return li(
      { key: version.revision },
      a(
        { href: urlWith({ rev: version.revision }), 'aria-current': version.revision === selected },
        span('row', span('grow', version.revision), note),
        span('muted small', revisionTime(version.time)),
      ),
    );
  }

  return whenLoaded(query, ({ versions = [], more, compact_revision: compacted }) => {
    if (!selected) {
      return emptyState(
        'clock',
        t('No history'),
        compacted
          ? t('The key has not existed since the compaction at revision {0}.', compacted)
          : t('The key has never existed.'),
      );
    }
    return div(
      'history',
      nav(
        { class: 'versions', 'aria-label': t('Revisions') },
        ul('', versions.map(item)),
        !more && compacted && p('muted small', t('History before revision {0} is compacted.', compacted)),
        cursorPager(cursor, more ? versions.at(-1)?.revision : undefined),
      ),
      div('stack', h(VersionView, { ...props, revision: selected })),
    );
  });
}

/**
 * The key's version at a revision, with its value and the value before. Null if the member has no such version.
 * @param {Bytes} key
 * @param {Api.Int64} revision
 */
async function loadVersion(key, revision) {
  const { versions = [], compact_revision: compacted = '0' } = await call('inspect/versions', {
    key: btoa(key),
    before_revision: String(BigInt(revision) + 1n),
    limit: 2,
  });
  const [version, previous] = versions;
  if (!version) {
    return null;
  }
  // The version that has survived a compaction can be read only at the revision of that compaction.
  const read = async (/** @type {Api.Version | undefined} */ wanted) =>
    !wanted || wanted.is_deletion
      ? null
      : readEntry(key, BigInt(wanted.revision) < BigInt(compacted) ? compacted : wanted.revision);
  const [after, before] = await Promise.all([read(version), read(previous)]);
  return { version, before, after };
}

/** @param {HistoryProps & { revision: Api.Int64 }} props */
function VersionView({ name, current, isEditable, revision }) {
  const query = useQuery(() => loadVersion(name, revision), [revision]);
  const modes = { '': t('Change'), current: t('Since then'), value: t('Content') };
  const mode = chosen('show', modes);
  return whenLoaded(query, (loaded) => {
    if (!loaded) {
      return emptyState(
        'clock',
        t('Nothing at revision {0}', revision),
        t('The key did not exist yet, or a compaction has removed that version.'),
      );
    }
    const { version, before, after } = loaded;
    const isUpdate = after && after.version !== '1';
    const heading = !after
      ? t('Deleted at revision {0}', version.revision)
      : isUpdate
        ? t('Updated at revision {0}', version.revision)
        : t('Created at revision {0}', version.revision);
    const target = after ?? before;
    const [from, to] = mode === 'current' ? [after, current] : [before, after];
    return fragment(
      div(
        'row wrap',
        h3('grow', heading),
        isEditable &&
          target &&
          target.revision !== current?.revision &&
          textButton(
            after ? t('Revert to this version') : t('Restore the deleted value'),
            () => confirmRevert(name, current, target),
            { icon: 'undo' },
          ),
      ),
      choiceLinks('segments', t('Comparison'), 'show', modes),
      mode === '' &&
        isUpdate &&
        !before &&
        p('muted', t('The version before is compacted, so this is the whole value.')),
      mode === 'value' && after
        ? h(ValueView, { name, value: after.value })
        : div('card', h(DiffView, { name, before: from?.value ?? '', after: to?.value ?? '' })),
    );
  });
}
