import { h } from 'preact';
import { call } from '../client/gateway.js';
import { choiceLinks, chosen, memberSelect, prefixFilter } from '../components/controls.js';
import { fragment } from '../components/elements.js';
import { pageHeader } from '../components/layout.js';
import { notice, whenLoaded } from '../components/states.js';
import { parseId } from '../data/format.js';
import { t } from '../language/language.js';
import { memberName, useReport } from '../state/cluster.js';
import { useQuery } from '../state/query.js';
import { slowestCard } from './slowest.js';
import { trafficCards } from './traffic.js';
import { watchersCard } from './watchers.js';

const TABS = { '': t('Busiest'), slowest: t('Slowest requests'), watchers: t('Watchers') };
const WINDOWS = { 60: t('{0} min', 1), 300: t('{0} min', 5) };
const ORDERS = { requests: t('By requests'), bytes: t('By bytes'), time: t('By time') };
const POLL_MILLIS = 3000;

/** @param {{ params: Params }} props */
export function ActivityPage({ params }) {
  const report = useReport().data;
  const tab = chosen('tab', TABS);
  const memberId = parseId(params.member);
  return fragment(
    pageHeader(
      t('Activity'),
      t('What clients ask for, and where the time goes.'),
      tab === '' && choiceLinks('segments', t('Order'), 'by', ORDERS),
      tab === 'watchers' ? prefixFilter() : choiceLinks('segments', t('Period'), 'seconds', WINDOWS),
      memberSelect(report),
    ),
    choiceLinks('tabs', t('Views of the activity'), 'tab', TABS),
    tab === 'watchers'
      ? h(Watchers, { report, memberId, prefix: params.prefix ?? '' })
      : h(Requests, { report, memberId, showsSlowest: tab === 'slowest' }),
  );
}

/** @param {{ report?: Api.Report, memberId?: Api.Int64, showsSlowest: boolean }} props */
function Requests({ report, memberId, showsSlowest }) {
  const seconds = Number(chosen('seconds', WINDOWS));
  const order = chosen('by', ORDERS).toUpperCase();
  const query = useQuery(
    () => call('inspect/top', { seconds, order, member_id: memberId }),
    [seconds, order, memberId],
    POLL_MILLIS,
  );
  return whenLoaded(query, (top) =>
    fragment(
      missingMembers(report, top.missing_member_ids),
      showsSlowest ? slowestCard(top.slowest ?? [], report) : trafficCards(top, order),
    ),
  );
}

/** @param {{ report?: Api.Report, memberId?: Api.Int64, prefix: Bytes }} props */
function Watchers({ report, memberId, prefix }) {
  const query = useQuery(
    () => call('inspect/watchers', { member_id: memberId, prefix: btoa(prefix) }),
    [memberId, prefix],
    POLL_MILLIS,
  );
  return whenLoaded(query, (response) =>
    fragment(missingMembers(report, response.missing_member_ids), watchersCard(response, report)),
  );
}

/**
 * @param {Api.Report | undefined} report
 * @param {Api.Int64[] | undefined} ids
 */
function missingMembers(report, ids) {
  return (
    ids &&
    notice(
      'warning',
      t(
        'The figures are incomplete. These members do not answer, or run etcd or an older Kvorum: {0}.',
        ids
          .map((id) => memberName(report, id))
          .sort()
          .join(', '),
      ),
    )
  );
}
