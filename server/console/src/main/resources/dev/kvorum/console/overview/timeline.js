import { h } from 'preact';
import { call } from '../client/gateway.js';
import { memberSelect } from '../components/controls.js';
import { div, fragment, h2, p } from '../components/elements.js';
import { emptyState, whenLoaded } from '../components/states.js';
import { amount, formatBytes, formatCompact, formatNanos } from '../data/format.js';
import { t } from '../language/language.js';
import { memberName, membersByName } from '../state/cluster.js';
import { useQuery } from '../state/query.js';
import { Chart } from './chart.js';

/** @import { ChartSpec, Series } from './chart.js' */

/**
 * @param {'reads' | 'writes'} field
 * @returns {Series['value']}
 */
const rate = (field) => (sample) => (1000 * amount(sample[field])) / (amount(sample.interval_millis) || 1);

/**
 * @param {keyof Api.Sample} field
 * @returns {Series['value']}
 */
const gauge = (field) => (sample) => amount(sample[field]) || null;

/** @type {ChartSpec[]} */
const CHARTS = [
  {
    title: t('Requests per second'),
    format: formatCompact,
    emptyMax: 1,
    series: [
      { title: t('Writes'), value: rate('writes') },
      { title: t('Reads'), value: rate('reads') },
    ],
  },
  {
    title: t('Latency, p99'),
    format: formatNanos,
    emptyMax: 1e6,
    series: [
      { title: t('Writes'), value: gauge('write_p99_nanos') },
      { title: t('Reads'), value: gauge('read_p99_nanos') },
    ],
  },
  {
    title: t('Database size'),
    format: formatBytes,
    emptyMax: 1000,
    steps: Array.from({ length: 13 }, (_, power) => [1, 2, 5].map((step) => step * 10 ** power)).flat(),
    series: [
      { title: t('In use'), value: gauge('db_bytes_in_use') },
      { title: t('File'), value: gauge('db_bytes') },
    ],
  },
];

/** @param {{ report: Api.Report, memberId?: Api.Int64 }} props */
export function Timeline({ report, memberId }) {
  const query = useQuery(() => call('inspect/timeline', { member_id: memberId }), [memberId], 5000);
  const missing = membersByName(report)
    .filter((member) => !memberId && !member.has_details)
    .map(({ id }) => memberName(report, id));
  return fragment(
    div('row', h2('grow', t('Recent load')), memberSelect(report)),
    missing.length > 0 && p('muted small', t('The charts do not include {0}.', missing.join(', '))),
    whenLoaded(query, ({ samples = [] }) =>
      samples.length < 2
        ? div(
            'card',
            emptyState('activity', t('No samples yet'), t('A running member takes a sample every five seconds.')),
          )
        : div(
            'charts',
            CHARTS.map((spec) => h(Chart, { spec, samples })),
          ),
    ),
  );
}
