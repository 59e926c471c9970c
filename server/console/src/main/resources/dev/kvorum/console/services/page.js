import { h } from 'preact';
import { prefixFilter } from '../components/controls.js';
import { a, div, fragment, li, nav, p, span, ul } from '../components/elements.js';
import { badge, pageHeader } from '../components/layout.js';
import { keyText } from '../components/names.js';
import { cursorPager, useCursor, usePages } from '../components/paging.js';
import { emptyState, whenLoaded } from '../components/states.js';
import { plural } from '../data/format.js';
import { t } from '../language/language.js';
import { useQuery } from '../state/query.js';
import { urlWith } from '../state/route.js';
import { CHEAP_SEARCH_MILLIS, findServices } from './discovery.js';
import { Instances } from './instances.js';
import { Movements } from './movements.js';

const POLL_MILLIS = 5000;
const PAGE_SIZE = 15;

/** @param {{ params: Params }} props */
export function ServicesPage({ params }) {
  const { prefix = '', service } = params;
  return fragment(
    pageHeader(t('Services'), t('The instances that have registered, and those that came and went.'), prefixFilter()),
    h(Services, { key: prefix, prefix, chosen: service }),
  );
}

/** @param {{ prefix: Bytes, chosen?: Bytes }} props */
function Services({ prefix, chosen }) {
  const cursor = useCursor();
  /** @type {Query<Awaited<ReturnType<typeof findServices>>>} */
  const query = useQuery(
    async (signal, known) =>
      known && known.millis > CHEAP_SEARCH_MILLIS ? known : findServices(prefix, cursor.start, signal),
    [cursor.start],
    POLL_MILLIS,
  );
  const all = query.data?.services ?? [];
  const { page, pager } = usePages(Math.ceil(all.length / PAGE_SIZE));
  const name = chosen ?? all[0]?.[0];

  /** @param {[Bytes, number]} service */
  const item = ([service, count]) =>
    li(
      { key: service },
      a(
        { class: 'row', href: urlWith({ service }), 'aria-current': service === name },
        span('grow clip', keyText(service)),
        badge(count > 0 ? 'neutral' : 'critical', plural(count, '{0} instance', '{0} instances')),
      ),
    );

  return whenLoaded(query, ({ next, millis }) =>
    div(
      name ? 'services' : '',
      div(
        'card',
        all.length > 0
          ? nav(
              { 'aria-label': t('Services') },
              ul('results', all.slice(page * PAGE_SIZE, (page + 1) * PAGE_SIZE).map(item)),
            )
          : emptyState(
              'service',
              t('No services'),
              t('Instances appear here when they register with Kvorum’s Java libraries or Go’s naming/endpoints.'),
            ),
        pager,
        millis > CHEAP_SEARCH_MILLIS &&
          p(
            'card-note',
            t('There are many keys to search, so this list is not refreshed. Filter by prefix to change that.'),
          ),
        next && p('card-note', t('The next page searches further keys.')),
        cursorPager(cursor, next),
      ),
      name && div({ key: name, class: 'stack' }, h(Instances, { name }), h(Movements, { name })),
    ),
  );
}
