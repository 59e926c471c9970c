package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.WireFormatException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The part of a member's report that says where the leader is, how the members reach each other, and what they run.
///
/// @param priorities of the voters that have told their facts
record DoctorPlacement(
    String whyLeader, Map<Long, Long> priorities, List<Link> links, @Nullable DoctorReplicas replicas,
    DoctorReleases releases) {
  /// Of a single member, of etcd and of an older Kvorum.
  static final DoctorPlacement NONE = new DoctorPlacement("", Map.of(), List.of(), null, DoctorReleases.NONE);

  /// @param state `up`, `down` or `cut`
  record Link(long memberId, long otherId, String state, long roundTripNanos) {}

  static DoctorPlacement of(Message report) throws WireFormatException {
    List<Link> links = new ArrayList<>();
    for (Message link : report.messages(Pb.ReportResponse.LINKS)) {
      String state =
          switch ((int) link.number(Pb.LinkReport.STATE)) {
            case Pb.LinkReport.State.UP -> "up";
            case Pb.LinkReport.State.CUT -> "cut";
            default -> "down";
          };
      links.add(
          new Link(link.number(Pb.LinkReport.MEMBER_ID), link.number(Pb.LinkReport.OTHER_ID), state,
              link.number(Pb.LinkReport.ROUND_TRIP_NANOS)));
    }
    Map<Long, Long> priorities = new LinkedHashMap<>();
    for (Message member : report.messages(Pb.ReportResponse.MEMBERS)) {
      if (member.truth(Pb.MemberReport.HAS_DETAILS)
          && member.number(Pb.MemberReport.ROLE) != Pb.MemberReport.Role.LEARNER) {
        priorities.put(member.number(Pb.MemberReport.ID), member.number(Pb.MemberReport.LEADER_PRIORITY));
      }
    }
    return new DoctorPlacement(
        report.text(Pb.ReportResponse.WHY_LEADER), priorities, links, DoctorReplicas.of(report),
        DoctorReleases.of(report));
  }

  boolean hasPriorities() {
    return priorities.values().stream().anyMatch(priority -> priority != 0);
  }
}
