import { div, span, strong } from '../components/elements.js';
import { bar, card, legend } from '../components/layout.js';
import { keyText } from '../components/names.js';
import { emptyState } from '../components/states.js';
import { dataTable } from '../components/table.js';
import { fromBase64 } from '../data/bytes.js';
import { amount, formatNanos, formatTime } from '../data/format.js';
import { memberName } from '../state/cluster.js';

/** @import { Column } from '../components/table.js' */

/** @type {[string, Api.Phase][]} */
const PHASES = [
  ['Queue', 'queue_nanos'],
  ['Log', 'log_nanos'],
  ['Replication', 'replication_nanos'],
  ['Apply', 'apply_nanos'],
];

/**
 * @param {Api.SlowRequest[]} requests
 * @param {Api.Report | undefined} report
 */
export function slowestCard(requests, report) {
  if (requests.length === 0) {
    return div('card', emptyState('clock', 'No slow requests', 'The slowest requests of this period appear here.'));
  }

  /** @param {Api.SlowRequest} request */
  function describe(request) {
    const { method, key, client, user, error, start_millis: millis, member_id: memberId } = request;
    const origin = [formatTime(millis), memberName(report, memberId), client, user].filter(Boolean).join(' · ');
    return [
      div('row', strong('', method), span('clip', keyText(fromBase64(key)))),
      div({ class: 'muted small clip', title: origin }, origin),
      request.delay_nanos && div('small', `Delayed ${formatNanos(request.delay_nanos)} for ${request.resource}`),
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
    { title: 'Slowest requests', aside: legend(PHASES.map(([title]) => title)) },
    dataTable(requests, [
      { title: 'Request', kind: 'wide', cell: describe },
      {
        title: 'Total',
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
