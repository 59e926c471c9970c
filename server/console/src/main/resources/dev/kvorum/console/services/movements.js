import { call } from '../client/gateway.js';
import { a, p } from '../components/elements.js';
import { badge, card } from '../components/layout.js';
import { keyText } from '../components/names.js';
import { whenLoaded } from '../components/states.js';
import { dataTable } from '../components/table.js';
import { revisionTime } from '../components/time.js';
import { fromBase64 } from '../data/bytes.js';
import { t } from '../language/language.js';
import { useQuery } from '../state/query.js';
import { pageUrl } from '../state/route.js';

const SEARCHED_REVISIONS = 200;
const MAX_ROWS = 15;
const POLL_MILLIS = 3000;

/**
 * The latest arrivals and departures of a service: the creations and deletions of its keys.
 * @param {{ name: Bytes }} props
 */
export function Movements({ name }) {
  const prefix = `${name}/`;
  const query = useQuery(
    () => call('inspect/changes', { prefix: btoa(prefix), limit: SEARCHED_REVISIONS }),
    [],
    POLL_MILLIS,
  );
  return card(
    {
      title: t('Arrivals and departures'),
      aside: a({ class: 'link', href: pageUrl('keys', { prefix, tab: 'history' }) }, t('History')),
    },
    whenLoaded(query, ({ revisions = [] }) => {
      const rows = revisions
        .flatMap(({ keys = [], revision, time }) =>
          keys.flatMap(({ key, kind }) => (kind ? { key: fromBase64(key), kind, revision, time } : [])),
        )
        .slice(0, MAX_ROWS);
      return rows.length === 0
        ? p('card-body muted', t('No instance has arrived or left recently.'))
        : dataTable(rows, [
            { title: t('Time'), cell: ({ time }) => revisionTime(time) },
            {
              title: t('Change'),
              cell: ({ kind }) => (kind === 'CREATED' ? badge('good', t('Arrived')) : badge('critical', t('Left'))),
            },
            {
              title: t('Instance'),
              kind: 'wide',
              cell: ({ key, revision }) =>
                a({ href: pageUrl('keys', { key, tab: 'history', rev: revision }) }, keyText(key.slice(prefix.length))),
            },
          ]);
    }),
  );
}
