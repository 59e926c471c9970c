package dev.kvorum.healing.join;

import static dev.kvorum.healing.join.TestMembers.CLUSTER;
import static dev.kvorum.healing.join.TestMembers.learner;
import static dev.kvorum.healing.join.TestMembers.running;
import static dev.kvorum.healing.join.TestMembers.urls;
import static dev.kvorum.healing.join.TestMembers.voter;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.healing.health.ClusterHealth;
import dev.kvorum.healing.join.DemotionRules.Decision;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.DowngradeInfo;
import dev.kvorum.state.membership.MembershipView;
import dev.kvorum.testing.Combinations;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DemotionRulesTest {
  /// The role now, and the role that the command gives.
  private enum Role {
    STAYING_VOTER, FUTURE_VOTER, DEMOTED_VOTER, REPLICA
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void oneVoterLeavesAtATimeAndOnlyWhenTheNewVotersHaveTakenOver(int count) {
    for (List<Role> roles : Combinations.of(List.of(Role.values()), count)) {
      Lineage.Builder lineage = Lineage.newBuilder();
      List<ClusterMember> members = new ArrayList<>();
      for (Role role : roles) {
        long n = members.size() + 1L;
        members.add(role == Role.STAYING_VOTER || role == Role.DEMOTED_VOTER ? voter(n) : learner(n));
        lineage.addMachinesBuilder().addAllPeerUrls(urls(n))
            .setIsVoter(role == Role.STAYING_VOTER || role == Role.FUTURE_VOTER);
      }
      MembershipView view = new MembershipView(members, List.of(), null, DowngradeInfo.NONE);
      List<Long> demoted = ids(roles, Role.DEMOTED_VOTER);
      List<Long> staying = ids(roles, Role.STAYING_VOTER);
      for (long leader : view.voters().stream().map(ClusterMember::id).toList()) {
        for (long self : demoted) {
          Decision expected = new Decision.Wait();
          if (!staying.isEmpty() && !roles.contains(Role.FUTURE_VOTER) && self == leader) {
            expected = new Decision.Transfer(staying.getFirst());
          } else if (staying.contains(leader) && !roles.contains(Role.FUTURE_VOTER) && self == demoted.getFirst()) {
            expected = view.voters().size() == 2 ? new Decision.RemoveSelf() : new Decision.Leave();
          }
          for (long sick = 0; sick <= count; sick++) {
            assertThat(new DemotionRules(lineage.build(), health(view, self, sick), leader).decide())
                .as("m%d of %s under m%d", self, roles, leader)
                .isEqualTo(sick == 0 ? expected : new Decision.Wait());
          }
        }
      }
    }
  }

  private static List<Long> ids(List<Role> roles, Role role) {
    return LongStream.rangeClosed(1, roles.size()).filter(n -> roles.get((int) n - 1) == role).boxed().toList();
  }

  private static ClusterHealth health(MembershipView view, long self, long sick) {
    Map<Long, MemberStatus> statuses = new HashMap<>();
    view.members().forEach(member -> statuses.put(member.id(), running(member.id(), List.of()).build()));
    statuses.remove(sick);
    return new ClusterHealth(CLUSTER, self, self != sick, view, statuses, Set.of(), Map.of());
  }
}
