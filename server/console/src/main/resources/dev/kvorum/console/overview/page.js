import { h } from 'preact';
import { call } from '../client/gateway.js';
import { a, div, dl, fragment } from '../components/elements.js';
import { pageHeader, stat, statusDot } from '../components/layout.js';
import { emptyState, whenLoaded } from '../components/states.js';
import { amount, formatCount, parseId, plural } from '../data/format.js';
import { t } from '../language/language.js';
import { databaseStat } from '../space/quota.js';
import { useAccess } from '../state/access.js';
import { healthOf, memberName, membersByName, ownMember, useReport } from '../state/cluster.js';
import { useQuery } from '../state/query.js';
import { findingsCard } from './findings.js';
import { linksCard } from './links.js';
import { membersCard } from './members.js';
import { Timeline } from './timeline.js';

/** @param {{ params: Params }} props */
export function OverviewPage({ params }) {
  const query = useReport();
  const usage = useQuery(() => call('inspect/usage', { prefix: '', limit: 1 }), [], 5000);
  const { isRoot } = useAccess();
  const health = healthOf(query);
  return fragment(
    pageHeader(t('Overview'), t('The health and the load of the cluster.')),
    query.error
      ? unknownHealth(query.error, query.data)
      : whenLoaded(query, (report) =>
          fragment(
            dl(
              'stats',
              stat(
                t('Health'),
                statusDot(health.tone, health.text),
                report.leader_id
                  ? t('{0} is the leader', memberName(report, report.leader_id))
                  : t('Writes are not possible'),
              ),
              toleranceStat(report),
              replicasStat(report),
              stat(
                isRoot ? t('Keys') : t('Keys you may read'),
                usage.data ? formatCount(usage.data.total?.keys) : '–',
                t('At revision {0}', report.header.revision ?? '0'),
              ),
              databaseStat(ownMember(report)),
            ),
            membersCard(report),
            findingsCard(report),
            linksCard(report),
            h(Timeline, { report, memberId: parseId(params.member) }),
          ),
        ),
  );
}

/** @param {Api.Report} report */
function toleranceStat({ members = [], failures_tolerated: tolerated = 0 }) {
  const voters = members.filter((member) => member.role !== 'LEARNER');
  const reachable = voters.filter((member) => member.is_reachable);
  return stat(
    t('May still fail'),
    tolerated < 0 ? t('No quorum') : plural(tolerated, '{0} member', '{0} members'),
    t('{0} of {1} reachable', reachable.length, plural(voters.length, '{0} voter', '{0} voters')),
  );
}

/**
 * The best read replica tells what a recovery at its site would lose.
 * @param {Api.Report} report
 */
function replicasStat(report) {
  const replicas = membersByName(report).filter((member) => member.is_read_replica && !member.is_damaged);
  const [best] = replicas.sort((one, other) => amount(one.lag_entries) - amount(other.lag_entries));
  if (!best) {
    return null;
  }
  const leader = report.members?.find((member) => member.role === 'LEADER' && member.has_details);
  const name = memberName(report, best.id);
  const lag = Math.max(0, amount(leader?.revision) - amount(best.revision));
  return stat(
    t('Best read replica'),
    leader ? plural(lag, '{0} revision', '{0} revisions') : '–',
    leader ? t('Lag of {0} behind the leader', name) : t('{0} is at revision {1}', name, best.revision ?? '0'),
  );
}

/**
 * Replaces the last report, which would show a member that has just stopped as healthy.
 * @param {Error} error
 * @param {Api.Report | undefined} lastReport
 */
function unknownHealth(error, lastReport) {
  const others = membersByName(lastReport).filter((member) => member !== ownMember(lastReport));
  const links = others.map(({ id, client_urls: urls }) => {
    const url = urls?.find((candidate) => /^https?:\/\//.test(candidate));
    return url && a({ class: 'button', href: `${url}/ui/` }, t('Try {0}', memberName(lastReport, id)));
  });
  return div(
    { class: 'card', role: 'alert' },
    emptyState('alert', t('The health is unknown'), error.message, div('row wrap', links)),
  );
}
