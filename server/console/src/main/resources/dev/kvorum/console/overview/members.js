import { h } from 'preact';
import { div, section, strong } from '../components/elements.js';
import { badge, statusDot } from '../components/layout.js';
import { dataTable } from '../components/table.js';
import { formatBytes, formatId, formatNanos, plural } from '../data/format.js';
import { t } from '../language/language.js';
import { healthOf, linkBetween, memberName, membersByName } from '../state/cluster.js';

/** @import { Column } from '../components/table.js' */

const ROLE_TONES = /** @type {const} */ ({
  leader: 'accent',
  follower: 'neutral',
  learner: 'neutral',
  unreachable: 'critical',
});
const ROLE_NAMES = {
  leader: t('Leader'),
  follower: t('Follower'),
  learner: t('Learner'),
  unreachable: t('Unreachable'),
};
const RING_RADIUS = 58;

/** @param {Api.Member} member */
function roleOf({ is_reachable: isReachable, role }) {
  if (!isReachable) {
    return 'unreachable';
  }
  return role === 'LEADER' ? 'leader' : role === 'LEARNER' ? 'learner' : 'follower';
}

/**
 * @param {Api.Report} report
 * @param {Api.Member} member
 * @returns {{ tone: Tone, text: string }}
 */
function conditionOf(report, member) {
  if (!member.is_reachable || member.is_damaged) {
    return { tone: 'critical', text: member.is_damaged ? t('Damaged') : t('Down') };
  }
  const findings = report.findings?.filter((finding) => finding.member_id === member.id);
  const health = healthOf({ data: { ...report, findings } });
  return health.tone === 'good' && !member.has_details ? { tone: 'neutral', text: t('Reachable') } : health;
}

/**
 * The members on a ring, with a line from the leader to each of the others.
 * @param {Api.Report} report
 */
function diagram(report) {
  const members = membersByName(report);
  const radius = members.length > 1 ? RING_RADIUS : 0;
  const nodes = members.map((member, index) => {
    const angle = (2 * Math.PI * index) / members.length;
    return { member, role: roleOf(member), x: radius * Math.sin(angle), y: -radius * Math.cos(angle) };
  });
  const leader = nodes.find((node) => node.role === 'leader');
  const shapes = nodes.map(({ member, role, x, y }) => {
    const name = memberName(report, member.id);
    return h(
      'g',
      { class: `node ${role}`, transform: `translate(${x} ${y})` },
      h('circle', { r: 18 }),
      h('path', { d: 'M-7-6h14v5H-7zM-7 1.5h14v5H-7zM-4-3.5h.1M-4 4h.1' }),
      h('circle', { class: `condition ${conditionOf(report, member).tone}`, cx: 13, cy: -13, r: 5 }),
      h('text', { y: y < 0 ? -25 : 33 }, name.length > 12 ? `…${name.slice(-11)}` : name),
    );
  });
  return h(
    'svg',
    { class: 'diagram', viewBox: '-110 -104 220 200', 'aria-hidden': true },
    h('circle', { class: 'ring', r: RING_RADIUS }),
    leader &&
      nodes.map(({ member, role, x, y }) => {
        const isCut = linkBetween(report, leader.member.id, member.id)?.state === 'CUT';
        return h('line', { class: isCut ? 'unreachable' : role, x1: leader.x, y1: leader.y, x2: x, y2: y });
      }),
    shapes,
  );
}

/** @param {Api.Report} report */
export function membersCard(report) {
  /**
   * @param {string} title
   * @param {(member: Api.Member) => string} figure
   * @returns {Column<Api.Member>}
   */
  const detail = (title, figure) => ({
    title,
    kind: 'number',
    cell: (member) => (member.has_details ? figure(member) : '–'),
  });

  /** @type {Column<Api.Member>[]} */
  const columns = [
    {
      title: t('Member'),
      kind: 'wide',
      cell: (member) => [
        strong(
          { title: t('ID {0}, version {1}', formatId(member.id), member.version ?? '?') },
          memberName(report, member.id),
        ),
        div('muted small clip', member.client_urls?.[0] ?? t('Not started')),
        member.release && div('muted small clip', `Kvorum ${member.release}`),
      ],
    },
    {
      title: t('Role'),
      cell: (member) =>
        badge(ROLE_TONES[roleOf(member)], member.is_read_replica ? t('Read replica') : ROLE_NAMES[roleOf(member)]),
    },
    {
      title: t('Health'),
      cell: (member) => {
        const { tone, text } = conditionOf(report, member);
        return statusDot(tone, text);
      },
    },
    ...(report.members?.some((member) => member.leader_priority)
      ? [detail(t('Priority'), (member) => member.leader_priority ?? '0')]
      : []),
    detail(t('Lag'), (member) => plural(member.lag_entries, '{0} entry', '{0} entries')),
    detail(t('Disk sync'), (member) => (member.sync_nanos ? formatNanos(member.sync_nanos) : '–')),
    detail(t('File size'), (member) => formatBytes(member.db_bytes)),
  ];
  return section(
    { class: 'card members', 'aria-label': t('Members') },
    diagram(report),
    dataTable(membersByName(report), columns, (member) => ({
      key: member.id,
      class: 'member',
      'data-role': roleOf(member),
    })),
  );
}
