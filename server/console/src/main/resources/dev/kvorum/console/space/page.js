import { h } from 'preact';
import { choiceLinks } from '../components/controls.js';
import { a, div, dl, fragment, span } from '../components/elements.js';
import { icon } from '../components/icon.js';
import { bar, legend, pageHeader, stat } from '../components/layout.js';
import { breadcrumbs, keyText } from '../components/names.js';
import { emptyState, notice, whenLoaded } from '../components/states.js';
import { dataTable } from '../components/table.js';
import { fromBase64 } from '../data/bytes.js';
import { amount, formatBytes, formatCount, formatPercent, plural } from '../data/format.js';
import { useAccess } from '../state/access.js';
import { ownMember, useReport } from '../state/cluster.js';
import { useQuery } from '../state/query.js';
import { pageUrl, urlWith } from '../state/route.js';
import { prefixQuotas } from './prefix-quotas.js';
import { databaseStat, growthStat } from './quota.js';
import { TreeMap } from './tree-map.js';
import { childUrl, loadUsage, weightOf } from './usage.js';

/** @import { Level, Measure } from './usage.js' */

/** @param {{ params: Params }} props */
export function SpacePage({ params }) {
  const { prefix = '' } = params;
  const measure = params.by === 'keys' ? 'KEYS' : 'BYTES';
  const query = useQuery((signal) => loadUsage(prefix, measure, signal), [prefix, measure], 30_000);
  const report = useReport().data;
  const member = ownMember(report);
  const alarm = report?.findings?.find((finding) => finding.code === 'nospace-alarm');
  const total = query.data?.total;
  return fragment(
    pageHeader(
      'Space',
      useAccess().isRoot ? 'What fills the database, by prefix.' : 'The size of the keys that you may read, by prefix.',
      choiceLinks('segments', 'Measure', 'by', { '': 'By size', keys: 'By keys' }),
      a({ class: 'button', href: pageUrl('keys', { prefix }) }, icon('key'), 'Browse keys'),
    ),
    alarm && notice('critical', alarm.message, ' The overview shows how to free space.'),
    dl(
      'stats',
      stat(
        prefix ? 'Live data in this prefix' : 'Live data',
        total ? formatBytes(total.live_bytes) : '–',
        total && `In ${plural(total.keys, 'key')}`,
      ),
      stat(
        prefix ? 'History in this prefix' : 'History',
        total ? formatBytes(total.history_bytes) : '–',
        'A compaction removes it',
      ),
      databaseStat(member),
      growthStat(member),
    ),
    prefixQuotas(report, prefix),
    div(
      'card',
      div(
        'card-header',
        breadcrumbs(prefix, (parent) => urlWith({ prefix: parent })),
        measure === 'BYTES' && legend(['Live data', 'History']),
      ),
      whenLoaded(query, (level) =>
        level.children.length === 0
          ? emptyState('space', 'No keys here', 'Keys that you may read appear here, grouped by prefix.')
          : fragment(
              level.isPartial &&
                notice('warning', 'The prefix has too many children to rank them all. The totals are complete.'),
              h(TreeMap, { level, measure }),
              usageTable(level, measure),
            ),
      ),
    ),
  );
}

/**
 * @param {Level} level
 * @param {Measure} measure
 */
function usageTable({ children, total }, measure) {
  const whole = weightOf(total, measure);
  /** @param {Api.Child} child */
  const share = ({ sums }) =>
    span(
      'status',
      bar((measure === 'KEYS' ? [sums?.keys] : [sums?.live_bytes, sums?.history_bytes]).map(amount), whole),
      formatPercent(weightOf(sums, measure) / whole),
    );
  return dataTable(children, [
    {
      title: 'Largest prefixes and keys',
      kind: 'wide',
      cell: (child) =>
        a(
          { class: 'row', href: childUrl(child) },
          icon(child.is_prefix ? 'folder' : 'file'),
          span('clip', keyText(fromBase64(child.key))),
        ),
    },
    { title: 'Share', cell: share },
    { title: 'Keys', kind: 'number', cell: ({ sums }) => formatCount(sums?.keys) },
    { title: 'Live data', kind: 'number', cell: ({ sums }) => formatBytes(sums?.live_bytes) },
    { title: 'History', kind: 'number', cell: ({ sums }) => formatBytes(sums?.history_bytes) },
  ]);
}
