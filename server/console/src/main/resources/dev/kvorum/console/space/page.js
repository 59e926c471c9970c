import { h } from 'preact';
import { choiceLinks } from '../components/controls.js';
import { a, div, dl, fragment, span } from '../components/elements.js';
import { icon } from '../components/icon.js';
import { bar, legend, pageHeader, stat } from '../components/layout.js';
import { breadcrumbs, keyText } from '../components/names.js';
import { emptyState, notice, whenLoaded } from '../components/states.js';
import { dataTable } from '../components/table.js';
import { fromBase64 } from '../data/bytes.js';
import { amount, formatBytes, formatCount, formatKeyCount, formatPercent } from '../data/format.js';
import { rich, t } from '../language/language.js';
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
      t('Space'),
      useAccess().isRoot
        ? t('What fills the database, by prefix.')
        : t('The size of the keys that you may read, by prefix.'),
      choiceLinks('segments', t('Measure'), 'by', { '': t('By size'), keys: t('By keys') }),
      a({ class: 'button', href: pageUrl('keys', { prefix }) }, icon('key'), t('Browse keys')),
    ),
    alarm && notice('critical', rich('{0} The overview shows how to free space.', alarm.message)),
    dl(
      'stats',
      stat(
        prefix ? t('Live data in this prefix') : t('Live data'),
        total ? formatBytes(total.live_bytes) : '–',
        total && t('In {0}', formatKeyCount(total.keys)),
      ),
      stat(
        prefix ? t('History in this prefix') : t('History'),
        total ? formatBytes(total.history_bytes) : '–',
        t('A compaction removes it'),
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
        measure === 'BYTES' && legend([t('Live data'), t('History')]),
      ),
      whenLoaded(query, (level) =>
        level.children.length === 0
          ? emptyState('space', t('No keys here'), t('Keys that you may read appear here, grouped by prefix.'))
          : fragment(
              level.isPartial &&
                notice('warning', t('The prefix has too many children to rank them all. The totals are complete.')),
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
      title: t('Largest prefixes and keys'),
      kind: 'wide',
      cell: (child) =>
        a(
          { class: 'row', href: childUrl(child) },
          icon(child.is_prefix ? 'folder' : 'file'),
          span('clip', keyText(fromBase64(child.key))),
        ),
    },
    { title: t('Share'), cell: share },
    { title: t('Keys'), kind: 'number', cell: ({ sums }) => formatCount(sums?.keys) },
    { title: t('Live data'), kind: 'number', cell: ({ sums }) => formatBytes(sums?.live_bytes) },
    { title: t('History'), kind: 'number', cell: ({ sums }) => formatBytes(sums?.history_bytes) },
  ]);
}
