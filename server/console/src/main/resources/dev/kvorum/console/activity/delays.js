import { span } from '../components/elements.js';
import { badge, card } from '../components/layout.js';
import { nameText } from '../components/names.js';
import { dataTable } from '../components/table.js';
import { amount, formatCount, formatNanos, formatPercent } from '../data/format.js';
import { t } from '../language/language.js';

/**
 * With its part of the client's refusals, or else of the delay.
 * @param {Api.ClientDelay} row
 */
function connectionText({ connection, total = {}, of_connection: own = {} }) {
  const field = own.refused ? 'refused' : 'nanos';
  const part = amount(own[field]) / (amount(total[field]) || 1);
  return connection && span('status', span('key', connection), span('muted', formatPercent(part)));
}

/** @param {Api.ClientDelay[]} delays */
export function delaysCard(delays) {
  return (
    delays.length > 0 &&
    card(
      { title: t('Delayed clients') },
      dataTable(delays, [
        {
          title: t('Client'),
          kind: 'wide',
          cell: ({ client }) => (client ? nameText(client) : span('muted', t('All others'))),
        },
        { title: t('For'), cell: ({ resource }) => resource },
        { title: t('Most on connection'), cell: connectionText },
        { title: t('Delayed'), kind: 'number', cell: ({ total }) => formatCount(total?.delayed) },
        {
          title: t('Mean delay'),
          kind: 'number',
          cell: ({ total }) => (total?.delayed ? formatNanos(amount(total.nanos) / amount(total.delayed)) : '–'),
        },
        {
          title: t('Refused'),
          kind: 'number',
          cell: ({ total }) => (total?.refused ? badge('critical', formatCount(total.refused)) : span('muted', '0')),
        },
      ]),
    )
  );
}
