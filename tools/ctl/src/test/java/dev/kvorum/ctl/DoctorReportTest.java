package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.api.doctor.Finding;
import dev.kvorum.api.doctor.Step;
import dev.kvorum.client.rpc.CallException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class DoctorReportTest {
  private final ProtoWriter report = new ProtoWriter(256);

  private void add(String name, int role, long revision, long lagEntries, boolean isDamaged) {
    ProtoWriter member = new ProtoWriter(64);
    member.text(Pb.MemberReport.NAME, name);
    member.number(Pb.MemberReport.ROLE, role);
    member.number(Pb.MemberReport.REVISION, revision);
    member.number(Pb.MemberReport.LAG_ENTRIES, lagEntries);
    member.flag(Pb.MemberReport.IS_DAMAGED, isDamaged);
    member.flag(Pb.MemberReport.IS_READ_REPLICA, role == Pb.MemberReport.Role.LEARNER);
    report.bytes(Pb.ReportResponse.MEMBERS, member.toByteArray());
  }

  private DoctorReplicas replicas() throws WireFormatException {
    return Objects.requireNonNull(DoctorReplicas.of(new Message(report.toByteArray())));
  }

  @Test
  void theBestReplicaWithSoundDataIsComparedWithTheLeader() throws WireFormatException {
    add("b4", Pb.MemberReport.Role.LEARNER, 80, 25, false);
    add("b5", Pb.MemberReport.Role.LEARNER, 99, 3, false);
    add("b6", Pb.MemberReport.Role.LEARNER, 100, 0, true);
    add("a1", Pb.MemberReport.Role.LEADER, 100, 0, false);
    assertThat(replicas().line())
        .isEqualTo("Read replicas: b4, b5. The best, b5, is 1 revision (3 entries) behind the leader.");
  }

  @Test
  void withoutALeaderTheLagIsUnknown() throws WireFormatException {
    add("b4", Pb.MemberReport.Role.LEARNER, 80, 0, false);
    assertThat(replicas()).isEqualTo(new DoctorReplicas(List.of("b4"), "b4", 80, -1, -1));
    assertThat(replicas().line()).isEqualTo("Read replicas: b4. The best, b4, is at revision 80.");
  }

  @Test
  void aMemberThatWaitsSinceItsStartHasNoQuorum() {
    Map<String, CallException> failed = new LinkedHashMap<>();
    failed.put("a:1", new CallException(GrpcCode.DEADLINE_EXCEEDED, "connection refused", false));
    failed.put("b:1", new CallException(GrpcCode.UNAVAILABLE, EtcdError.NO_LEADER.message(), false));
    String metrics = "kvorum_start_state{state=\"opening\"} 0\nkvorum_start_state{state=\"pledged\"} 1\n";
    DoctorReport waiting =
        Objects.requireNonNull(DoctorReport.ofWaiting(new EndpointAnswers(Map.of(), failed), Map.of("b:1", metrics)));
    assertThat(waiting.findings().getFirst().message()).contains("(state pledged)");

    assertThat(waiting.findings()).map(Finding::code).containsExactly("no-quorum");
    assertThat(waiting.findings().getFirst().command(Step::line))
        .isEqualTo("ETCDCTL_ENDPOINTS=a:1,b:1 etcdctl cluster recover");
    assertThat(waiting.endpointFindings()).singleElement().matches(finding -> finding.message().contains("a:1"));
  }

  @Test
  void aLoginThatTimesOutAtAPledgedMemberLeadsToItsFounder() {
    EndpointAnswers refusals =
        new EndpointAnswers(Map.of(), Map.of("b:1", new CallException(GrpcCode.DEADLINE_EXCEEDED, "timed out", false)));
    String metrics = "kvorum_start_state{state=\"%s\"} 1\n";

    DoctorReport pledged = DoctorReport.ofWaiting(refusals, Map.of("b:1", metrics.formatted("pledged")));
    assertThat(Objects.requireNonNull(pledged).findings())
        .singleElement()
        .matches(finding -> finding.message().contains("(state pledged)") && finding.advice().contains("its founder"));
    assertThat(DoctorReport.ofWaiting(refusals, Map.of("b:1", metrics.formatted("running")))).isNull();
  }

  @Test
  void aMemberThatWaitsBesideALeaderMayBePledged() {
    CallException noLeader = new CallException(GrpcCode.UNAVAILABLE, EtcdError.NO_LEADER.message(), false);
    DoctorReport beside =
        new DoctorReport(
            1, List.of(), 2, 0, List.of(), List.of(), 0, new EndpointAnswers(Map.of(), Map.of("b:1", noLeader)),
            DoctorPlacement.NONE, List.of());

    assertThat(beside.endpointFindings()).singleElement()
        .matches(finding -> finding.message().contains("b:1 runs") && finding.advice().contains("its founder"));
  }
}
