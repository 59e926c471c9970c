package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.api.doctor.ClusterFacts;
import dev.kvorum.api.doctor.ExaminedMember;
import dev.kvorum.api.doctor.Finding;
import dev.kvorum.api.doctor.Problem;
import dev.kvorum.api.doctor.Step;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.rpc.CallException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What `doctor` has learned about a cluster.
///
/// @param unchecked sentences
/// @param endpoints how the user's endpoints have answered
/// @param beforeMoveBack sentences, see [DoctorMoveBack]
record DoctorReport(
    long clusterId, List<ExaminedMember> members, long leaderId, int failuresTolerated, List<Finding> findings,
    List<String> unchecked, long historyBytes, EndpointAnswers endpoints, DoctorPlacement placement,
    List<String> beforeMoveBack) {
  static final String METHOD = "inspectpb.Diagnosis/Report";

  private static final Pattern START_STATE = Pattern.compile("(?m)^kvorum_start_state\\{state=\"([a-z-]+)\"} 1$");
  private static final String UNFINISHED =
      "A restore or a recovery may be waiting for its founder. The command then says what to do, and changes nothing.";

  /// In a partition, the report of the member that reaches the most voters counts. Among equal ones, a report with
  /// links and releases is better than that of an older Kvorum.
  static Message best(EndpointAnswers reports) throws ToolException, WireFormatException {
    Message best = reports.first();
    long clusterId = EndpointAnswers.clusterId(best);
    for (Message report : reports.received().values()) {
      if (EndpointAnswers.clusterId(report) == clusterId && rank(report) > rank(best)) {
        best = report;
      }
    }
    return best;
  }

  private static int rank(Message report) throws WireFormatException {
    int voters = 0;
    for (Message member : report.messages(Pb.ReportResponse.MEMBERS)) {
      boolean isLearner = member.number(Pb.MemberReport.ROLE) == Pb.MemberReport.Role.LEARNER;
      voters += member.truth(Pb.MemberReport.IS_REACHABLE) && !isLearner ? 1 : 0;
    }
    return 3 * voters
        + (report.messages(Pb.ReportResponse.LINKS).isEmpty() ? 0 : 1)
        + (DoctorReleases.of(report).byMember().isEmpty() ? 0 : 1);
  }

  static DoctorReport of(EndpointAnswers reports) throws ToolException, WireFormatException {
    Message best = best(reports);
    long clusterId = EndpointAnswers.clusterId(best);
    List<ExaminedMember> members = new ArrayList<>();
    for (Message member : best.messages(Pb.ReportResponse.MEMBERS)) {
      boolean isLearner = member.number(Pb.MemberReport.ROLE) == Pb.MemberReport.Role.LEARNER;
      members.add(
          new ExaminedMember(member.number(Pb.MemberReport.ID), member.text(Pb.MemberReport.NAME),
              member.texts(Pb.MemberReport.CLIENT_URLS), isLearner, member.truth(Pb.MemberReport.IS_READ_REPLICA),
              member.truth(Pb.MemberReport.IS_REACHABLE), null));
    }
    List<Finding> findings = new ArrayList<>();
    for (Message finding : best.messages(Pb.ReportResponse.FINDINGS)) {
      List<Step> steps = new ArrayList<>();
      for (Message step : finding.messages(Pb.Finding.STEPS)) {
        steps.add(new Step(step.number(Pb.CommandStep.MEMBER_ID), step.text(Pb.CommandStep.ENDPOINT),
            step.text(Pb.CommandStep.WORDS)));
      }
      findings.add(new Finding(
          finding.text(Pb.Finding.CODE), finding.truth(Pb.Finding.SEVERITY), finding.number(Pb.Finding.MEMBER_ID),
          finding.text(Pb.Finding.MESSAGE), finding.text(Pb.Finding.ADVICE), steps));
    }
    return new DoctorReport(
        clusterId, members, best.number(Pb.ReportResponse.LEADER_ID),
        (int) best.number(Pb.ReportResponse.FAILURES_TOLERATED), findings, best.texts(Pb.ReportResponse.UNCHECKED),
        best.number(Pb.ReportResponse.HISTORY_BYTES), reports, DoctorPlacement.of(best), DoctorMoveBack.steps(best));
  }

  /// A report without members.
  ///
  /// @param leaderless the endpoints whose metrics show no leader
  static DoctorReport withoutLogin(List<String> leaderless, EndpointAnswers refusals) {
    Finding finding =
        new Finding(
            Problem.NO_LEADER, true, 0,
            "There is no leader at " + String.join(", ", leaderless) + ". Writes and logins with a password fail.",
            "Start the stopped members on their data, or repair the network. The command succeeds once there is a"
                + " leader. If a majority is lost, keep all data directories, and run `etcdctl cluster recover` if all"
                + " running members have --cluster-commands, or else `etcdutl recover` on the newest data.",
            new Step(Step.AS_LISTED, leaderless.getFirst(), "endpoint status -w table"));
    return only(finding, leaderless, refusals, "Without a leader, it needs a client certificate or --auth-jwt-token.");
  }

  /// A report without members. Only a member with data and `--cluster-commands` answers while it waits. A login with a
  /// password gets no answer there, so then only the member's state shows that it waits.
  ///
  /// @param metricsPages by endpoint
  /// @return null if none of these members waits
  static @Nullable DoctorReport ofWaiting(EndpointAnswers refusals, Map<String, String> metricsPages) {
    Map<String, String> waiting = new LinkedHashMap<>();
    metricsPages.forEach(
        (endpoint, page) -> {
          Matcher match = START_STATE.matcher(page);
          String state = match.find() ? match.group(1) : "";
          if (refusals.waiting().contains(endpoint) || !(state.isEmpty() || state.equals("running"))) {
            waiting.put(endpoint, state.isEmpty() ? endpoint : endpoint + " (state " + state + ")");
          }
        });
    if (waiting.isEmpty()) {
      return null;
    }
    Finding finding =
        new Finding(
            Problem.NO_QUORUM, true, 0,
            "No leader has been found since the start at " + String.join(", ", waiting.values())
                + ". All reads and writes fail there.",
            UNFINISHED + " Otherwise start the stopped members on their data, or repair the network. If no majority of"
                + " the voters can be started, keep all data directories, and add --yes to carry out the plan that the"
                + " command prints.",
            new Step(Step.AS_LISTED, String.join(",", refusals.failed().keySet()), "cluster recover"));
    return only(finding, waiting.keySet(), refusals, "A member tells nothing before it has had a leader.");
  }

  /// @param explained the endpoints that `finding` is about
  private static DoctorReport only(
      Finding finding, Collection<String> explained, EndpointAnswers refusals, String why) {
    Map<String, CallException> others = new LinkedHashMap<>(refusals.failed());
    explained.forEach(others::remove);
    return new DoctorReport(
        0, List.of(), 0, -1, List.of(finding), List.of("Everything else. " + why), ClusterFacts.UNKNOWN,
        new EndpointAnswers(Map.of(), others), DoctorPlacement.NONE, List.of());
  }

  boolean lacksMembers() {
    return members.stream().anyMatch(member -> !member.isReachable());
  }

  /// The user's endpoints by member ID.
  Map<Long, String> reached() throws WireFormatException {
    Map<Long, String> reached = new LinkedHashMap<>();
    for (Map.Entry<String, Message> answer : endpoints.received().entrySet()) {
      if (EndpointAnswers.clusterId(answer.getValue()) == clusterId) {
        reached.putIfAbsent(EndpointAnswers.memberId(answer.getValue()), answer.getKey());
      }
    }
    return reached;
  }

  /// The endpoints that have failed, although their members may be up.
  List<Finding> endpointFindings() {
    List<Finding> found = new ArrayList<>();
    for (Map.Entry<String, CallException> failure : endpoints.down().entrySet()) {
      String endpoint = failure.getKey();
      if (endpoints.waiting().contains(endpoint)) {
        found.add(
            new Finding(
                Problem.ENDPOINT_DOWN, false, 0,
                "The member at " + endpoint + " runs, but has found no leader since its start.",
                UNFINISHED + " Otherwise check the peer network, and read the member's log.",
                new Step(Step.AS_LISTED, endpoint, "cluster recover")));
      } else if (members.stream().noneMatch(member -> !member.isReachable() && advertises(member, endpoint))) {
        found.add(
            new Finding(
                Problem.ENDPOINT_DOWN, false, 0,
                "The endpoint " + endpoint + " has failed: " + EndpointAnswers.reason(failure.getValue()) + ".",
                "Compare the endpoint with the members' client URLs, and check the network from this machine."
                    + " After a recovery, start the lost members again.",
                new Step(0, endpoint, "member list --consistency=s -w table")));
      }
    }
    return found;
  }

  private static boolean advertises(ExaminedMember member, String endpoint) {
    return member.clientUrls().stream().anyMatch(url -> isSame(url, endpoint));
  }

  static boolean isSame(String url, String endpoint) {
    return url.equals(endpoint) || url.endsWith("://" + endpoint);
  }
}
