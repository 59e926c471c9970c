import { div, span, strong } from '../components/elements.js';
import { bar, card, legend } from '../components/layout.js';
import { keyText } from '../components/names.js';
import { emptyState } from '../components/states.js';
import { dataTable } from '../components/table.js';
import { fromBase64 } from '../data/bytes.js';
import { amount, formatNanos, formatTime } from '../data/format.js';
import { t } from '../language/language.js';
import { memberName } from '../state/cluster.js';

/** @import { Column } from '../components/table.js' */

/** @type {[string, Api.Phase][]} */
const PHASES = [
  [t('Queue'), 'queue_nanos'],
  [t('Log'), 'log_nanos'],
  [t('Replication'), 'replication_nanos'],
  [t('Apply'), 'apply_nanos'],
];

/**
 * @param {Api.SlowRequest[]} requests
 * @param {Api.Report | undefined} report
 */
export function slowestCard(requests, report) {
  if (requests.length === 0) {
    return div(
      'card',
      emptyState('clock', t('No slow requests'), t('The slowest requests of this period appear here.')),
    );
  }

  /** @param {Api.SlowRequest} request */
  function describe(request) {
    const { method, key, client, user, error, start_millis: millis, member_id: memberId } = request;
    const origin = [formatTime(millis), memberName(report, memberId), client, user].filter(Boolean).join(' · ');
    return [
      div('row', strong('', method), span('clip', keyText(fromBase64(key)))),
      div({ class: 'muted small clip', title: origin }, origin),
      request.delay_nanos && div('small', t('Delayed {0} for {1}', formatNanos(request.delay_nanos), request.resource)),
      error && div({ class: 'error-text small clip', title: error }, error),
    ];
  }

  /** @type {Column<Api.SlowRequest>[]} */
  const phases = PHASES.map(([title, field]) => ({
    title,
    kind: 'number',
    cell: (request) => span('muted', request[field] ? formatNanos(request[field]) : '–'),
  }));
  return card(
    { title: t('Slowest requests'), aside: legend(PHASES.map(([title]) => title)) },
    dataTable(requests, [
      { title: t('Request'), kind: 'wide', cell: describe },
      {
        title: t('Total'),
        cell: (request) => [
          strong('', formatNanos(request.nanos)),
          bar(
            PHASES.map(([, field]) => amount(request[field])),
            amount(request.nanos),
          ),
        ],
      },
      ...phases,
    ]),
  );
}
