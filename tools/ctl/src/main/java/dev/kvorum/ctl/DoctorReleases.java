package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.WireFormatException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;

/// Which release of Kvorum each running member has, as during a rolling upgrade.
///
/// @param byMember by member ID; empty if the report is from etcd, or from Kvorum 1.0.0 or older
record DoctorReleases(Map<Long, String> byMember) {
  static final DoctorReleases NONE = new DoctorReleases(Map.of());

  static DoctorReleases of(Message report) throws WireFormatException {
    Map<Long, String> byMember = new LinkedHashMap<>();
    boolean hasOne = false;
    for (Message member : report.messages(Pb.ReportResponse.MEMBERS)) {
      String release = member.text(Pb.MemberReport.RELEASE);
      hasOne |= !release.isEmpty();
      if (member.truth(Pb.MemberReport.IS_REACHABLE)) {
        String unknown = member.truth(Pb.MemberReport.HAS_DETAILS) ? "1.0.0 or older" : "etcd";
        byMember.put(member.number(Pb.MemberReport.ID), release.isEmpty() ? unknown : release);
      }
    }
    return hasOne ? new DoctorReleases(byMember) : NONE;
  }

  /// @param label names a member
  String line(Function<Long, String> label) {
    Map<String, StringJoiner> members = new TreeMap<>();
    byMember.forEach(
        (id, release) -> members.computeIfAbsent(release, _ -> new StringJoiner(", ")).add(label.apply(id)));
    StringJoiner line = new StringJoiner(", ", "Releases: ", ".");
    members.forEach((release, names) -> line.add(release + " (" + names + ")"));
    return line.toString();
  }

  void addTo(Json json) {
    json.name("releases").begin('{');
    byMember.forEach((id, release) -> json.text(Long.toHexString(id), release));
    json.end('}');
  }
}
