package dev.kvorum.healing.join;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.healingpb.ListedMember;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.healing.health.ClusterHealth;
import dev.kvorum.state.membership.MembershipView;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Member 1 of cluster 7 is in term 5.
class PromotionTest {
  @ParameterizedTest
  @CsvSource({"true,7,6,3,true", "true,7,6,1,false", "true,7,5,3,false", "true,8,6,3,false", "false,7,6,3,false"})
  void onlyALaterLeaderOfTheSameClusterShowsThatAMemberIsUnknown(
      boolean isLeader, long clusterId, long term, long listedId, boolean isUnknown) {
    MemberStatus other =
        MemberStatus.newBuilder()
            .setIsReady(true)
            .setIsLeader(isLeader)
            .setClusterId(clusterId)
            .setTerm(term)
            .addMembers(ListedMember.newBuilder().setId(listedId))
            .build();
    ClusterHealth health = new ClusterHealth(7, 1, false, MembershipView.EMPTY, Map.of(2L, other), Set.of(), Map.of());

    assertThat(Promotion.isUnknownToLeader(health, 5)).isEqualTo(isUnknown);
  }
}
