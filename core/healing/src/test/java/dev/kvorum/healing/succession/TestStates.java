package dev.kvorum.healing.succession;

import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.clusterpb.ClusterCommand.Kind;
import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.LogOutline;
import dev.kvorum.api.healingpb.MemberSettings;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.MemberState.Phase;
import dev.kvorum.api.healingpb.Plan;
import java.util.List;
import java.util.stream.Stream;

/// Member `n` has the ID `n`, the name `mn` and one peer URL.
final class TestStates {
  static final long CLUSTER = 77;
  static final long PLAN = 5;
  static final ClusterCommand RESTORE = ClusterCommand.newBuilder().setKind(Kind.RESTORE).setRevision(3).build();
  static final ClusterCommand RECOVER = ClusterCommand.newBuilder().setKind(Kind.RECOVER).build();
  static final ClusterCommand SWITCHOVER = ClusterCommand.newBuilder().setKind(Kind.SWITCHOVER).build();

  private TestStates() {}

  static List<String> urls(long n) {
    return List.of("http://m" + n + ":2380");
  }

  /// A member without a leader. The members after the first `voters` are read replicas.
  static MemberState.Builder running(long n, int voters, int count) {
    MemberState.Builder state =
        empty(n).setPhase(Phase.RUNNING).setClusterId(CLUSTER).setMemberId(n).setHasReplicaFlag(n > voters)
            .setLog(log(1, "11")).setRevision(n).setDatabaseBytes(100).setIsReady(true);
    for (long id = 1; id <= count; id++) {
      state.addMembersBuilder().setId(id).setName("m" + id).addAllPeerUrls(urls(id)).setIsLearner(id > voters);
    }
    return state;
  }

  static MemberState.Builder empty(long n) {
    return MemberState.newBuilder().setPhase(Phase.WAITING).setName("m" + n).addAllPeerUrls(urls(n)).setRunId(n)
        .setTokenHash(1).setFreeBytes(100).setLearnersMax(5).setHasBackup(true);
  }

  /// The settings of a member that takes part in commands.
  static MemberSettings.Builder settings() {
    return MemberSettings.newBuilder().setTokenHash(1).setAllowsCommands(true).setLearnersMax(5);
  }

  /// @param terms one digit for each entry
  static LogOutline log(long commitIndex, String terms) {
    LogOutline.Builder log = LogOutline.newBuilder().setCommitIndex(commitIndex).setLastIndex(terms.length());
    terms.chars().distinct()
        .forEach(term -> log.addRunsBuilder().setTerm(term - '0').setFirstIndex(terms.indexOf(term) + 1));
    return log.build();
  }

  static StateQueries.Replies replies(MemberState.Builder... states) {
    return new StateQueries.Replies(Stream.of(states).map(MemberState.Builder::build).toList(), List.of());
  }

  static PlanRules rules(ClusterCommand command, MemberState.Builder... states) {
    return new PlanRules(command, new ClusterSurvey(replies(states)));
  }

  /// Members 1 and 2 have survived of five voters, and member 1 founds.
  static Plan recovery() {
    return rules(RECOVER, running(1, 5, 5), running(2, 5, 5)).plan(BackupEvidence.NONE, PLAN, 9, 0);
  }

  static MemberState.Builder pledged(long n) {
    return running(n, 5, 5).setPhase(Phase.PLEDGED).setPlan(recovery());
  }

  /// A member of the successor that [#recovery] has founded.
  static MemberState.Builder joined(long n, int voters) {
    Lineage result = recovery().getResult();
    return running(n, voters, 2).setHasReplicaFlag(false).setClusterId(result.getClusterId()).setLineage(result)
        .setHasLeader(true);
  }
}
