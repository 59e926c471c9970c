package dev.kvorum.healing.join;

import static dev.kvorum.healing.join.TestMembers.CLUSTER;
import static dev.kvorum.healing.join.TestMembers.OTHER_CLUSTER;
import static dev.kvorum.healing.join.TestMembers.config;
import static dev.kvorum.healing.join.TestMembers.learner;
import static dev.kvorum.healing.join.TestMembers.running;
import static dev.kvorum.healing.join.TestMembers.voter;
import static dev.kvorum.healing.join.TestMembers.voters;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.healingpb.JoinRequest;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.healing.health.ClusterHealth;
import dev.kvorum.healing.health.LearnerKind;
import dev.kvorum.healing.join.JoinRules.Decision;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.DowngradeInfo;
import dev.kvorum.state.membership.MembershipView;
import dev.kvorum.testing.Combinations;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Member 1 leads. The caller has the ID 9, and the URL of member 2 or a new one.
class JoinRulesTest {
  private static final long CALLER = 9;
  private static final MemberConfig LEADER = config(1, 1).withCluster(cluster -> cluster.withLearnersMax(2));

  private enum Voter {
    HEALTHY, DAMAGED, STARTING, SILENT, ETCD, OF_OTHER_CLUSTER, CALLER
  }

  private enum Learner {
    NONE, JOINING, WITHOUT_DATA, STALLED, PERMANENT, CALLER, DAMAGED_CALLER
  }

  /// @param others the voters from member 2 on
  private record Input(
      JoinRequest.Kind kind, boolean isLeaderHealthy, List<Voter> others, Learner learner, long callerUrl) {
    boolean isCallerLearner() {
      return learner == Learner.CALLER || learner == Learner.DAMAGED_CALLER;
    }

    /// Without the voter at the caller's URL.
    long healthyVoters() {
      return (isLeaderHealthy ? 1 : 0)
          + others.stream().skip(callerUrl == 2 ? 1 : 0).filter(Voter.HEALTHY::equals).count();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void membersChangeOnlyOneAtATimeAndWithAHealthyMajority(int voters) {
    Set<Class<?>> seen = new HashSet<>();
    for (Input input : inputs(voters)) {
      Decision decision = decide(input);
      seen.add(decision.getClass());
      boolean hasEtcd = input.others().contains(Voter.ETCD);
      boolean isUrlFree = input.callerUrl() != 2 || input.others().getFirst() == Voter.CALLER;
      boolean mayAdd =
          !hasEtcd && isUrlFree && input.healthyVoters() > voters / 2 && input.learner() != Learner.JOINING;
      boolean mayPromote =
          !hasEtcd && input.learner() == Learner.CALLER && input.healthyVoters() + 1 > (voters + 1) / 2;
      Decision addition =
          input.learner() == Learner.STALLED
              ? new Decision.RemoveStalled(learner(8))
              : new Decision.AddLearner(input.callerUrl() == 2 ? voter(2) : null);
      Decision expected =
          switch (input.kind()) {
            case ADD -> input.isCallerLearner() ? new Decision.Done() : mayAdd ? addition : null;
            case CHECK -> mayAdd ? new Decision.Confirm() : null;
            case PROMOTE -> mayPromote ? new Decision.Promote(learner(CALLER)) : null;
            case UNRECOGNIZED -> throw new AssertionError();
          };
      assertThat(decision instanceof Decision.Refuse ? null : decision).as("%s", input).isEqualTo(expected);
    }
    assertThat(seen).hasSize(Decision.class.getPermittedSubclasses().length);
  }

  private static List<Input> inputs(int voters) {
    List<Input> inputs = new ArrayList<>();
    for (List<Voter> others : Combinations.of(List.of(Voter.values()), voters - 1)) {
      for (Learner learner : Learner.values()) {
        for (JoinRequest.Kind kind : List.of(JoinRequest.Kind.CHECK, JoinRequest.Kind.ADD, JoinRequest.Kind.PROMOTE)) {
          for (boolean isLeaderHealthy : List.of(true, false)) {
            Input input = new Input(kind, isLeaderHealthy, others, learner, CALLER);
            inputs.add(input);
            if (voters > 1 && !input.isCallerLearner()) {
              inputs.add(new Input(kind, isLeaderHealthy, others, learner, 2));
            }
          }
        }
      }
    }
    return inputs;
  }

  private static Decision decide(Input input) {
    List<ClusterMember> members = new ArrayList<>(voters(input.others().size() + 1));
    Map<Long, MemberStatus> statuses = new HashMap<>();
    Set<Long> etcdMembers = new HashSet<>();
    for (long id = 2; id <= members.size(); id++) {
      MemberStatus.Builder status = running(id, List.of());
      switch (input.others().get((int) id - 2)) {
        case HEALTHY -> statuses.put(id, status.build());
        case DAMAGED -> statuses.put(id, status.setIsDamaged(true).build());
        case STARTING -> statuses.put(id, status.setIsReady(false).build());
        case OF_OTHER_CLUSTER -> statuses.put(id, status.setClusterId(OTHER_CLUSTER).build());
        case CALLER -> statuses.put(id, status.clear().setMemberId(CALLER).build());
        case ETCD -> etcdMembers.add(id);
        case SILENT -> {}
      }
    }
    if (input.learner() != Learner.NONE) {
      long id = input.isCallerLearner() ? CALLER : 8;
      members.add(learner(id));
      statuses.put(
          id,
          running(id, List.of())
              .setMemberId(input.learner() == Learner.WITHOUT_DATA ? 10 : id) // it asks to join under a new ID
              .setJoinsAutomatically(input.learner() != Learner.PERMANENT)
              .setIsDamaged(input.learner() == Learner.DAMAGED_CALLER)
              .build());
    }
    MembershipView membership = new MembershipView(members, List.of(), null, DowngradeInfo.NONE);
    Map<Long, LearnerKind> kinds = new HashMap<>();
    statuses.forEach((id, status) -> kinds.put(id, LearnerKind.of(status, false)));
    ClusterHealth health =
        new ClusterHealth(CLUSTER, 1, input.isLeaderHealthy(), membership, statuses, etcdMembers, kinds);
    MemberConfig caller = config(input.callerUrl(), 1).withCluster(cluster -> cluster.withLearnersMax(2));
    JoinRequest request = JoinService.request(caller, input.kind(), CALLER, 100);
    ClusterMember stalled = input.learner() == Learner.STALLED ? learner(8) : null;
    return new JoinRules(LEADER, health, 100, request, stalled).decide();
  }
}
