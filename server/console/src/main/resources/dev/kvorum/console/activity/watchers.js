import { div, p, span } from '../components/elements.js';
import { badge, card, statusDot } from '../components/layout.js';
import { clientText, intervalText } from '../components/names.js';
import { emptyState } from '../components/states.js';
import { dataTable } from '../components/table.js';
import { amount, formatBytes, formatCount, plural } from '../data/format.js';
import { t } from '../language/language.js';
import { memberName } from '../state/cluster.js';

/**
 * @param {Api.Calls['inspect/watchers'][1]} response
 * @param {Api.Report | undefined} report
 */
export function watchersCard({ watchers = [], total, lagging }, report) {
  if (watchers.length === 0) {
    return div(
      'card',
      emptyState('activity', t('No watchers'), t('Clients that watch keys appear here, with their lag.')),
    );
  }
  return card(
    {
      title: plural(total, '{0} watcher', '{0} watchers'),
      aside: lagging
        ? statusDot('warning', t('{0} behind', formatCount(lagging)))
        : statusDot('good', t('All up to date')),
    },
    dataTable(watchers, [
      { title: t('Keys'), kind: 'wide', cell: intervalText },
      { title: t('Client'), cell: clientText },
      { title: t('Member'), cell: (watcher) => memberName(report, watcher.member_id) },
      {
        title: t('Lag'),
        kind: 'number',
        cell: ({ lag_revisions: lag }) =>
          lag ? badge('warning', plural(lag, '{0} revision', '{0} revisions')) : span('muted', t('None')),
      },
      { title: t('Queued'), kind: 'number', cell: (watcher) => formatBytes(watcher.queued_bytes) },
    ]),
    watchers.length < amount(total) &&
      p('card-note', t('These are the {0} with the largest lag. Filter by prefix to see others.', watchers.length)),
  );
}
