import { div, p, span } from '../components/elements.js';
import { badge, card, statusDot } from '../components/layout.js';
import { clientText, intervalText } from '../components/names.js';
import { emptyState } from '../components/states.js';
import { dataTable } from '../components/table.js';
import { amount, formatBytes, formatCount, plural } from '../data/format.js';
import { memberName } from '../state/cluster.js';

/**
 * @param {Api.Calls['inspect/watchers'][1]} response
 * @param {Api.Report | undefined} report
 */
export function watchersCard({ watchers = [], total, lagging }, report) {
  if (watchers.length === 0) {
    return div('card', emptyState('activity', 'No watchers', 'Clients that watch keys appear here, with their lag.'));
  }
  return card(
    {
      title: plural(total, 'watcher'),
      aside: lagging ? statusDot('warning', `${formatCount(lagging)} behind`) : statusDot('good', 'All up to date'),
    },
    dataTable(watchers, [
      { title: 'Keys', kind: 'wide', cell: intervalText },
      { title: 'Client', cell: clientText },
      { title: 'Member', cell: (watcher) => memberName(report, watcher.member_id) },
      {
        title: 'Lag',
        kind: 'number',
        cell: ({ lag_revisions: lag }) => (lag ? badge('warning', plural(lag, 'revision')) : span('muted', 'None')),
      },
      { title: 'Queued', kind: 'number', cell: (watcher) => formatBytes(watcher.queued_bytes) },
    ]),
    watchers.length < amount(total) &&
      p('card-note', `These are the ${watchers.length} with the largest lag. Filter by prefix to see others.`),
  );
}
