import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { changeBadge } from '../components/change-badge.js';
import { textButton } from '../components/controls.js';
import { a, span } from '../components/elements.js';
import { card, statusDot } from '../components/layout.js';
import { keyLink } from '../components/names.js';
import { emptyState, notice } from '../components/states.js';
import { dataTable } from '../components/table.js';
import { formatTime } from '../data/format.js';
import { rich, t } from '../language/language.js';
import { tabVisible } from '../state/query.js';
import { pageUrl } from '../state/route.js';
import { Store, useStore } from '../state/store.js';
import { followChanges } from './change-feed.js';

/** @import { Feed } from './change-feed.js' */

/** @type {Record<Feed['state'], [Tone, string]>} */
const LOOKS = {
  connecting: ['neutral', t('Connecting')],
  live: ['good', t('Live')],
  sampling: ['warning', t('Sampling')],
};

/** @param {{ ranges: KeyRange[] }} props */
export function LiveChanges({ ranges }) {
  const store = useMemo(
    () => new Store(/** @type {Feed} */ ({ changes: [], state: 'connecting', starts: [] })),
    [JSON.stringify(ranges)],
  );
  const [isPaused, setPaused] = useState(false);
  // A browser has only six connections to a host for all tabs, so a hidden tab gives up its watch.
  const isWatching = useStore(tabVisible) && !isPaused;
  useLayoutEffect(() => (isWatching ? followChanges(ranges, store) : undefined), [isWatching, store]);
  const { changes, state, hasGap, error } = useStore(store);
  const aside = [
    isPaused ? statusDot('neutral', t('Paused')) : statusDot(...LOOKS[state]),
    textButton(isPaused ? t('Resume') : t('Pause'), () => setPaused(!isPaused), { kind: 'quiet' }),
  ];
  return card(
    { title: t('Live changes'), aside },
    error && notice('warning', rich('This list is not being updated. {0}', error.message)),
    hasGap &&
      state !== 'sampling' &&
      notice('neutral', t('The watch has skipped revisions, so changes may be missing.')),
    state === 'sampling' &&
      notice('neutral', t('There are too many changes to show all. Choose a longer prefix to see each one.')),
    changes.length === 0
      ? emptyState('activity', t('No changes yet'), t('Puts and deletions appear here as they happen.'))
      : dataTable(
          changes,
          [
            { title: t('Received'), cell: (change) => span('muted', formatTime(change.millis)) },
            { title: t('Change'), cell: (change) => changeBadge(change.kind) },
            { title: t('Key'), kind: 'wide', cell: (change) => keyLink(change.key) },
            {
              title: t('Revision'),
              kind: 'number',
              cell: ({ key, revision }) =>
                a({ href: pageUrl('keys', { key, tab: 'history', rev: revision }) }, revision),
            },
          ],
          ({ key, revision }) => ({ key: `${revision}:${key}` }),
        ),
  );
}
