import { call } from '../client/gateway.js';
import { leaseSeconds } from '../client/reads.js';
import { a, div, span, strong } from '../components/elements.js';
import { badge, bar, card } from '../components/layout.js';
import { keyText } from '../components/names.js';
import { cursorPager, useCursor } from '../components/paging.js';
import { emptyState, whenLoaded } from '../components/states.js';
import { dataTable } from '../components/table.js';
import { encodeUtf8, fromBase64, shortKey } from '../data/bytes.js';
import { formatId, formatSeconds } from '../data/format.js';
import { prefixRange, toInterval } from '../data/ranges.js';
import { rich, t } from '../language/language.js';
import { useAccess } from '../state/access.js';
import { useQuery } from '../state/query.js';
import { pageUrl } from '../state/route.js';
import { parseInstance } from './discovery.js';

const PAGE_SIZE = 20;
const POLL_MILLIS = 3000;
const MAX_METADATA = 20;

/** @param {string} text */
const shown = (text) => shortKey(encodeUtf8(text), 120);

/**
 * @param {KeyRange[]} ranges
 * @param {Bytes} start
 */
async function loadInstances(ranges, start) {
  /** @type {Api.KeyValue[]} */
  const kvs = [];
  for (const range of ranges.filter(({ end }) => end === null || end > start)) {
    if (kvs.length <= PAGE_SIZE) {
      const rest = toInterval({ ...range, start: range.start > start ? range.start : start });
      kvs.push(...((await call('kv/range', { ...rest, limit: PAGE_SIZE + 1, serializable: true })).kvs ?? []));
    }
  }
  const rows = kvs.slice(0, PAGE_SIZE).flatMap(({ key, value, lease }) => {
    const instance = parseInstance(fromBase64(value));
    return instance ? { ...instance, key: fromBase64(key), lease } : [];
  });
  // Only the leader knows the time that is left.
  const ids = [...new Set(rows.flatMap(({ lease }) => lease ?? []))];
  const times = await Promise.all(ids.map((id) => leaseSeconds(id).catch(() => undefined)));
  return {
    rows: rows.map((row) => ({ ...row, time: times[ids.indexOf(row.lease ?? '')] })),
    next: kvs[PAGE_SIZE]?.key,
  };
}

/** @param {{ lease?: Api.Int64, time?: { left: number, granted: number } }} instance */
function leaseCell({ lease, time }) {
  if (!lease || !time) {
    return span('muted', lease ? t('Unknown') : t('No lease'));
  }
  const left = Math.max(0, time.left);
  return a(
    { class: 'status', href: pageUrl('leases', { id: formatId(lease) }) },
    bar([left], time.granted),
    formatSeconds(left),
  );
}

/** @param {{ name: Bytes }} props */
export function Instances({ name }) {
  const cursor = useCursor();
  const ranges = useAccess().readableParts(prefixRange(`${name}/`));
  const query = useQuery(() => loadInstances(ranges, fromBase64(cursor.start)), [cursor.start], POLL_MILLIS);
  return card(
    { title: span('row', span('clip', rich('Instances of {0}', keyText(name)))) },
    whenLoaded(query, ({ rows, next }) => [
      rows.length === 0
        ? emptyState('service', t('No instances'), t('Clients find no address for this service.'))
        : dataTable(
            rows,
            [
              {
                title: t('Instance'),
                cell: ({ key, address, isLeaving }) => [
                  div('row', strong('key', shown(address)), isLeaving && badge('warning', t('Leaving'))),
                  a({ class: 'muted', href: pageUrl('keys', { key }) }, keyText(key.slice(name.length + 1), 40)),
                ],
              },
              {
                title: t('Metadata'),
                kind: 'wide',
                cell: ({ metadata }) =>
                  div(
                    'row wrap metadata',
                    metadata
                      .slice(0, MAX_METADATA)
                      .map(([field, value]) => span('key', field && span('muted', `${shown(field)}=`), shown(value))),
                    metadata.length > MAX_METADATA && '…',
                  ),
              },
              { title: t('Time left'), cell: leaseCell },
            ],
            ({ key }) => ({ key }),
          ),
      cursorPager(cursor, next),
    ]),
  );
}
