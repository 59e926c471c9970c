package dev.kvorum.member.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdError;
import dev.kvorum.member.SteppedClock;
import dev.kvorum.member.peer.NoLinks;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.DowngradeInfo;
import dev.kvorum.state.membership.MembershipView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// What a cluster can afford, member by member.
class StrictReconfigTest {
  private static final long NOW = TimeUnit.SECONDS.toNanos(100);
  private static final long HEALTHY = NOW - TimeUnit.SECONDS.toNanos(5);
  private static final long FRESH = HEALTHY + 1;
  private static final ClusterMember FOURTH = ClusterMember.voter(4, List.of("http://d:1"));

  /// Member 1 judges; the others are in reach since the times given.
  private static StrictReconfig with(Map<Long, Long> since) {
    SteppedClock clock = new SteppedClock(0);
    clock.advance(NOW);
    PeerLinks links =
        new NoLinks() {
          @Override
          public long activeSinceNanos(long member) {
            return since.getOrDefault(member, INACTIVE);
          }
        };
    return new StrictReconfig(clock, 1, links);
  }

  /// Voters 1, 2, … of which the first `started` have published themselves.
  private static MembershipView voters(int count, int started) {
    List<ClusterMember> members = new ArrayList<>();
    for (int id = 1; id <= count; id++) {
      ClusterMember member = ClusterMember.voter(id, List.of("http://m" + id + ":1"));
      members.add(id <= started ? member.withAttributes("m" + id, List.of()) : member);
    }
    return new MembershipView(members, List.of(), null, DowngradeInfo.NONE);
  }

  @Test
  void aClusterOfOneMayAlwaysGrow() {
    assertThat(with(Map.of()).addition(voters(1, 1), FOURTH)).isNull();
  }

  @Test
  void aVoterIsAddedOnlyWhileEnoughHaveStarted() {
    Map<Long, Long> all = Map.of(2L, HEALTHY, 3L, HEALTHY);
    assertThat(with(all).addition(voters(3, 3), FOURTH)).isNull();
    assertThat(with(all).addition(voters(3, 2), FOURTH)).isEqualTo(EtcdError.MEMBER_NOT_ENOUGH_STARTED);
    assertThat(with(all).addition(voters(2, 1), FOURTH)).isEqualTo(EtcdError.MEMBER_NOT_ENOUGH_STARTED);
    assertThat(with(all).addition(voters(3, 2), ClusterMember.learner(4, List.of("http://d:1")))).isNull();
  }

  @Test
  void nobodyIsAddedUnlessAQuorumOfTheGrownClusterHasBeenInReachForFiveSeconds() {
    assertThat(with(Map.of(2L, HEALTHY)).addition(voters(3, 3), FOURTH)).isEqualTo(EtcdError.UNHEALTHY);
    assertThat(with(Map.of(2L, HEALTHY, 3L, FRESH)).addition(voters(3, 3), FOURTH)).isEqualTo(EtcdError.UNHEALTHY);
    assertThat(with(Map.of(2L, FRESH)).addition(voters(2, 2), ClusterMember.learner(4, List.of("http://d:1"))))
        .isEqualTo(EtcdError.UNHEALTHY);
  }

  @Test
  void aVoterGoesOnlyIfTheRestCanWork() {
    Map<Long, Long> all = Map.of(2L, HEALTHY, 3L, HEALTHY);
    assertThat(with(all).removal(voters(3, 3), 3)).isNull();
    assertThat(with(all).removal(voters(3, 2), 2)).isEqualTo(EtcdError.MEMBER_NOT_ENOUGH_STARTED);
    assertThat(with(Map.of(3L, HEALTHY)).removal(voters(3, 3), 3)).isEqualTo(EtcdError.UNHEALTHY);
    assertThat(with(Map.of(3L, HEALTHY)).removal(voters(3, 3), 2)).as("the one out of reach").isNull();
    assertThat(with(all).removal(voters(3, 3), 9)).as("nobody").isNull();
  }

  @Test
  void aLearnerBecomesAVoterOnlyIfEnoughHaveStarted() {
    MembershipView two = voters(2, 2);
    List<ClusterMember> members = new ArrayList<>(two.members());
    members.add(ClusterMember.learner(3, List.of("http://c:1")));
    MembershipView learning = new MembershipView(members, List.of(), null, DowngradeInfo.NONE);
    assertThat(with(Map.of()).promotion(learning, 3)).isNull();
    members.set(1, ClusterMember.voter(2, List.of("http://m2:1")));
    MembershipView halfStarted = new MembershipView(members, List.of(), null, DowngradeInfo.NONE);
    assertThat(with(Map.of()).promotion(halfStarted, 3)).isEqualTo(EtcdError.MEMBER_NOT_ENOUGH_STARTED);
  }
}
