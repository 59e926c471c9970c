package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.WireFormatException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The read replicas that answer with sound data. The best of them tells what a recovery at their site would lose.
///
/// @param lagRevisions -1 unless the leader has answered, as is `lagEntries`
record DoctorReplicas(List<String> names, String best, long revision, long lagRevisions, long lagEntries) {
  /// Null if there is no such replica.
  static @Nullable DoctorReplicas of(Message report) throws WireFormatException {
    List<String> names = new ArrayList<>();
    Message best = null;
    long leaderRevision = 0;
    for (Message member : report.messages(Pb.ReportResponse.MEMBERS)) {
      if (member.number(Pb.MemberReport.ROLE) == Pb.MemberReport.Role.LEADER) {
        leaderRevision = member.number(Pb.MemberReport.REVISION);
      } else if (member.truth(Pb.MemberReport.IS_READ_REPLICA) && !member.truth(Pb.MemberReport.IS_DAMAGED)) {
        names.add(member.text(Pb.MemberReport.NAME));
        if (best == null || member.number(Pb.MemberReport.LAG_ENTRIES) < best.number(Pb.MemberReport.LAG_ENTRIES)) {
          best = member;
        }
      }
    }
    if (best == null) {
      return null;
    }
    long revision = best.number(Pb.MemberReport.REVISION);
    return new DoctorReplicas(
        names, best.text(Pb.MemberReport.NAME), revision,
        leaderRevision == 0 ? -1 : Math.max(0, leaderRevision - revision),
        leaderRevision == 0 ? -1 : best.number(Pb.MemberReport.LAG_ENTRIES));
  }

  String line() {
    String lag =
        lagRevisions + (lagRevisions == 1 ? " revision (" : " revisions (") + lagEntries
            + (lagEntries == 1 ? " entry)" : " entries)");
    return "Read replicas: " + String.join(", ", names) + ". The best, " + best + ", is "
        + (lagRevisions < 0 ? "at revision " + revision + "." : lag + " behind the leader.");
  }

  void addTo(Json json) {
    json.name("read_replicas").begin('{').name("names").begin('[');
    names.forEach(json::text);
    json.end(']').text("best", best).number("revision", revision);
    if (lagRevisions >= 0) {
      json.number("lag_revisions", lagRevisions).number("lag_entries", lagEntries);
    }
    json.end('}');
  }
}
