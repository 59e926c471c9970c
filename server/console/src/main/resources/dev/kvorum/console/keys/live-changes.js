import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { textButton } from '../components/controls.js';
import { a, span } from '../components/elements.js';
import { badge, card, statusDot } from '../components/layout.js';
import { keyLink } from '../components/names.js';
import { emptyState, notice } from '../components/states.js';
import { dataTable } from '../components/table.js';
import { formatTime } from '../data/format.js';
import { tabVisible } from '../state/query.js';
import { pageUrl } from '../state/route.js';
import { Store, useStore } from '../state/store.js';
import { followChanges } from './change-feed.js';

/** @import { Feed } from './change-feed.js' */

const TONES = /** @type {const} */ ({
  Created: 'good',
  Updated: 'accent',
  Deleted: 'critical',
  Connecting: 'neutral',
  Live: 'good',
  Sampling: 'warning',
});

/** @param {{ ranges: KeyRange[] }} props */
export function LiveChanges({ ranges }) {
  const store = useMemo(
    () => new Store(/** @type {Feed} */ ({ changes: [], state: 'Connecting', starts: [] })),
    [JSON.stringify(ranges)],
  );
  const [isPaused, setPaused] = useState(false);
  // A browser has only six connections to a host for all tabs, so a hidden tab gives up its watch.
  const isWatching = useStore(tabVisible) && !isPaused;
  useLayoutEffect(() => (isWatching ? followChanges(ranges, store) : undefined), [isWatching, store]);
  const { changes, state, hasGap, error } = useStore(store);
  const aside = [
    isPaused ? statusDot('neutral', 'Paused') : statusDot(TONES[state], state),
    textButton(isPaused ? 'Resume' : 'Pause', () => setPaused(!isPaused), { kind: 'quiet' }),
  ];
  return card(
    { title: 'Live changes', aside },
    error && notice('warning', 'This list is not being updated. ', error.message),
    hasGap && state !== 'Sampling' && notice('neutral', 'The watch has skipped revisions, so changes may be missing.'),
    state === 'Sampling' &&
      notice('neutral', 'There are too many changes to show all. Choose a longer prefix to see each one.'),
    changes.length === 0
      ? emptyState('activity', 'No changes yet', 'Puts and deletions appear here as they happen.')
      : dataTable(
          changes,
          [
            { title: 'Received', cell: (change) => span('muted', formatTime(change.millis)) },
            { title: 'Change', cell: (change) => badge(TONES[change.kind], change.kind) },
            { title: 'Key', kind: 'wide', cell: (change) => keyLink(change.key) },
            {
              title: 'Revision',
              kind: 'number',
              cell: ({ key, revision }) =>
                a({ href: pageUrl('keys', { key, tab: 'history', rev: revision }) }, revision),
            },
          ],
          ({ key, revision }) => ({ key: `${revision}:${key}` }),
        ),
  );
}
