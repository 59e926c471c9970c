import { h } from 'preact';
import { choiceLinks, prefixFilter } from '../components/controls.js';
import { fragment, input } from '../components/elements.js';
import { pageHeader } from '../components/layout.js';
import { notice } from '../components/states.js';
import { encodeUtf8 } from '../data/bytes.js';
import { parseId } from '../data/format.js';
import { t } from '../language/language.js';
import { navigate, urlWith } from '../state/route.js';
import { LeaseDetail, LeaseList } from './leases.js';
import { LockList } from './locks.js';

const TABS = { '': t('Leases'), locks: t('Locks and elections') };

/** @param {{ params: Params }} props */
export function LeasesPage({ params }) {
  const { prefix = '', tab } = params;
  const id = parseId(params.id);
  const leases = id ? h(LeaseDetail, { key: id, id }) : h(LeaseList, null);
  const finder = input({
    'aria-label': t('Find a lease by ID'),
    placeholder: t('Find a lease by ID'),
    key: 'finder',
    onChange: (event) => navigate(urlWith({ id: encodeUtf8(event.currentTarget.value.trim()) })),
  });
  return fragment(
    pageHeader(
      t('Leases and locks'),
      t('What clients hold, and who is waiting.'),
      tab === 'locks' ? prefixFilter() : finder,
    ),
    choiceLinks('tabs', t('Leases or locks'), 'tab', TABS),
    params.id && !id && notice('warning', t('A lease ID has up to 16 hexadecimal digits.')),
    tab === 'locks' ? h(LockList, { key: prefix, prefix }) : leases,
  );
}
