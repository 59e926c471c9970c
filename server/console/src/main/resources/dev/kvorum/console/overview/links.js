import { p, strong } from '../components/elements.js';
import { badge, card } from '../components/layout.js';
import { dataTable } from '../components/table.js';
import { formatNanos } from '../data/format.js';
import { t } from '../language/language.js';
import { linkBetween, memberName, membersByName } from '../state/cluster.js';

/** @import { Column } from '../components/table.js' */

/** @param {Api.Link | undefined} link */
function linkCell(link) {
  if (!link) {
    return t('Unknown');
  }
  if (link.state) {
    return link.state === 'CUT' ? badge('critical', t('Cut')) : badge('neutral', t('Down'));
  }
  return link.round_trip_nanos ? formatNanos(link.round_trip_nanos) : t('Up');
}

/**
 * The round trips between all members, and why the leader leads.
 * @param {Api.Report} report
 */
export function linksCard(report) {
  if (!report.links) {
    return null;
  }
  const members = membersByName(report);
  /** @type {Column<Api.Member>[]} */
  const columns = members.map((to) => ({
    title: memberName(report, to.id),
    kind: 'number',
    cell: (from) => (from === to ? '–' : linkCell(linkBetween(report, from.id, to.id))),
  }));
  return card(
    { title: t('Links'), aside: t('Round trips') },
    dataTable(members, [
      { title: t('Member'), kind: 'wide', cell: (member) => strong('', memberName(report, member.id)) },
      ...columns,
    ]),
    report.why_leader &&
      p('card-note', t('Why {0} leads: {1}', memberName(report, report.leader_id), report.why_leader)),
  );
}
