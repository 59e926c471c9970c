import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import { formatId, plural } from '../data/format.js';
import { t } from '../language/language.js';

export const ReportContext = createContext(/** @type {Query<Api.Report>} */ ({}));

/** The latest report on the cluster, which all pages share. */
export function useReport() {
  return useContext(ReportContext);
}

/**
 * @param {Api.Report | undefined} report
 * @param {Api.Int64} [id]
 */
export function memberName(report, id = '0') {
  return report?.members?.find((member) => member.id === id)?.name ?? formatId(id);
}

/** @param {Api.Report | undefined} report */
export function membersByName(report) {
  return (report?.members ?? []).toSorted((x, y) =>
    (x.name ?? '').localeCompare(y.name ?? '', 'en', { numeric: true }),
  );
}

/**
 * @param {Api.Report} report
 * @param {Api.Int64} one
 * @param {Api.Int64} other
 */
export function linkBetween(report, one, other) {
  return report.links?.find(
    ({ member_id: from, other_id: to }) => (from === one && to === other) || (from === other && to === one),
  );
}

/**
 * The member that serves the console.
 * @param {Api.Report | undefined} report
 */
export function ownMember(report) {
  return report?.members?.find((member) => member.id === report.header.member_id);
}

/**
 * @param {Query<Api.Report>} query
 * @returns {{ tone: Tone, text: string }}
 */
export function healthOf({ data, error }) {
  if (error) {
    return { tone: 'critical', text: t('Unknown') };
  }
  if (!data) {
    return { tone: 'neutral', text: t('Connecting') };
  }
  if (!data.leader_id) {
    return { tone: 'critical', text: t('No leader') };
  }
  if (data.findings?.some((finding) => finding.severity === 'CRITICAL')) {
    return { tone: 'critical', text: t('Critical') };
  }
  return data.findings?.length
    ? { tone: 'warning', text: plural(data.findings.length, '{0} warning', '{0} warnings') }
    : { tone: 'good', text: t('Healthy') };
}
