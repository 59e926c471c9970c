package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.WireFormatException;
import java.util.ArrayList;
import java.util.List;

/// What an operator must undo before etcd or Kvorum 0.2.0 takes over a member's directory.
///
/// These are no findings, because the cluster is healthy. `doctor` cannot wait until it sees an older member either,
/// because the start of the first one already does the harm.
final class DoctorMoveBack {
  /// Where `quota-near` begins, so that etcd would get that finding.
  private static final int NEAR_PERCENT = 80;

  private static final String NO_REPLICAS = "etcd and Kvorum 0.2.0 have no read replicas.";

  private DoctorMoveBack() {}

  /// @return sentences
  static List<String> steps(Message report) throws WireFormatException {
    List<String> steps = new ArrayList<>();
    for (Message member : report.messages(Pb.ReportResponse.MEMBERS)) {
      String name = member.text(Pb.MemberReport.NAME);
      String id = Long.toHexString(member.number(Pb.MemberReport.ID));
      boolean isLearner = member.number(Pb.MemberReport.ROLE) == Pb.MemberReport.Role.LEARNER;
      if (member.truth(Pb.MemberReport.IS_READ_REPLICA)) {
        steps.add("Remove member " + name + " (" + id + "). " + NO_REPLICAS);
      } else if (isLearner && !member.truth(Pb.MemberReport.HAS_DETAILS)) {
        steps.add("Remove learner " + id + " if it is a read replica. " + NO_REPLICAS);
      } else if (isFullOfFreePages(member)) {
        steps.add(
            "Defragment member " + name + ". etcd counts the free pages of its file against the quota, and would"
                + " raise NOSPACE.");
      }
    }
    return steps;
  }

  private static boolean isFullOfFreePages(Message member) throws WireFormatException {
    long quotaBytes = member.number(Pb.MemberReport.QUOTA_BYTES);
    long fileBytes = member.number(Pb.MemberReport.DB_BYTES);
    long usedBytes = member.number(Pb.MemberReport.DB_BYTES_IN_USE);
    long nearBytes = quotaBytes / 100 * NEAR_PERCENT;
    if (usedBytes < nearBytes) {
      return fileBytes >= nearBytes;
    }
    long roomBytes = quotaBytes - usedBytes;
    return roomBytes > 0 && fileBytes - usedBytes >= roomBytes / 2;
  }
}
