package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.doctor.Doctor;
import dev.kvorum.api.doctor.ExaminedMember;
import dev.kvorum.api.doctor.Finding;
import dev.kvorum.api.doctor.Problem;
import dev.kvorum.cli.ToolException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Completes a Kvorum member's report with the findings about members that run etcd or an older Kvorum.
final class MixedCluster {
  private MixedCluster() {}

  static DoctorReport examine(Session cluster, EndpointAnswers reports)
      throws ToolException, IOException, InterruptedException {
    DoctorReport report = DoctorReport.of(reports);
    Set<Long> ids = new HashSet<>();
    for (Message member : DoctorReport.best(reports).messages(Pb.ReportResponse.MEMBERS)) {
      if (member.truth(Pb.MemberReport.IS_REACHABLE) && !member.truth(Pb.MemberReport.HAS_DETAILS)) {
        ids.add(member.number(Pb.MemberReport.ID));
      }
    }
    if (ids.isEmpty()) {
      return report;
    }
    try {
      return merge(report, new EtcdExamination(cluster, reports).run(report.historyBytes()), ids);
    } catch (ToolException e) {
      return report; // which lists those members as not checked
    }
  }

  private static DoctorReport merge(DoctorReport report, DoctorReport etcd, Set<Long> ids) {
    List<ExaminedMember> others = etcd.members().stream().filter(member -> ids.contains(member.id())).toList();
    List<ExaminedMember> examined = others.stream().filter(member -> member.answer() != null).toList();
    if (examined.isEmpty()) {
      return report;
    }
    List<Finding> findings = new ArrayList<>(report.findings());
    for (Finding finding : etcd.findings()) {
      boolean isAlarm = finding.code().equals(Problem.NOSPACE_ALARM.code());
      if (isAlarm || examined.stream().anyMatch(member -> member.id() == finding.memberId())) {
        // These are reported once for the cluster, and only the second remedy includes the defragmentation.
        if (isAlarm || finding.code().equals(Problem.QUOTA_NEAR.code())) {
          findings.removeIf(old -> old.code().equals(finding.code()) && (finding.isCritical() || !old.isCritical()));
        }
        findings.add(finding);
      }
    }
    List<String> unchecked = new ArrayList<>(report.unchecked());
    unchecked.remove(Doctor.uncheckedSentence(others));
    unchecked.add(
        "Members with etcd or an older Kvorum (" + ExaminedMember.labels(examined)
            + ") tell no growth, recent disk times, snapshot times, links, timeouts, or peer and CA certificates.");
    if (examined.size() < others.size()) {
      unchecked.add(Doctor.uncheckedSentence(others.stream().filter(member -> member.answer() == null).toList()));
    }
    return new DoctorReport(
        report.clusterId(), report.members(), report.leaderId(), report.failuresTolerated(), findings, unchecked,
        report.historyBytes(), etcd.endpoints(), report.placement(), report.beforeMoveBack());
  }
}
