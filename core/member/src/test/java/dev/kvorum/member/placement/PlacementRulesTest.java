package dev.kvorum.member.placement;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.placementpb.Fitness;
import dev.kvorum.api.placementpb.Waits;
import dev.kvorum.member.placement.PlacementRules.Circumstance;
import dev.kvorum.member.placement.PlacementRules.Decision;
import dev.kvorum.state.membership.ClusterMember;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The members have the IDs 1 to n. A pattern has one bit for each pair of them, which is set if their link is cut.
class PlacementRulesTest {
  private List<ClusterMember> members = voters(3);
  private final Map<Long, Long> priorities = new HashMap<>();
  private final Map<Long, Fitness> fitness = new HashMap<>();
  private final Map<Long, DiskSpeed> disks = new HashMap<>();
  private final Map<Long, Waits> waits = new HashMap<>();
  private final Set<Circumstance> circumstances = EnumSet.noneOf(Circumstance.class);
  private final Set<Long> behind = new HashSet<>();
  private int pattern;
  private long failedTarget;

  private static List<ClusterMember> voters(int count) {
    return LongStream.rangeClosed(1, count)
        .mapToObj(id -> ClusterMember.voter(id, List.of()).withAttributes("m" + id, List.of()))
        .toList();
  }

  private static int bit(long one, long other) {
    long high = Math.max(one, other);
    return 1 << ((high - 1) * (high - 2) / 2 + Math.min(one, other) - 1);
  }

  private Voter voter(long id) {
    Set<Long> reached =
        members.stream().map(ClusterMember::id).filter(to -> to == id || (pattern & bit(id, to)) == 0).collect(toSet());
    return new Voter(
        members.get((int) id - 1), fitness.getOrDefault(id, Fitness.HEALTHY), priorities.getOrDefault(id, 0L), reached,
        !behind.contains(id), disks.getOrDefault(id, new DiskSpeed.Similar()),
        waits.getOrDefault(id, Waits.getDefaultInstance()), id);
  }

  private PlacementRules rules(long leader) {
    List<Voter> followers = voter(leader).reached().stream().filter(id -> id != leader).map(this::voter).toList();
    return new PlacementRules(members, voter(leader), followers, circumstances, failedTarget);
  }

  /// Follows the rules until the leader stays, and checks that no member leads twice.
  private long settle(long first) {
    Set<Long> earlier = new HashSet<>();
    long leader = first;
    while (rules(leader).decide() instanceof Decision.Move move) {
      assertThat(earlier.add(leader)).as("pattern %s", pattern).isTrue();
      assertThat(voter(move.target().id()).reached().size()).isGreaterThanOrEqualTo(voter(leader).reached().size());
      assertThat(voter(move.target().id()).fitness()).isEqualTo(Fitness.HEALTHY);
      leader = move.target().id();
    }
    return leader;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void theLeaderEndsAtTheHealthyVoterWithTheHighestPriorityThatReachesAll(int size) {
    members = voters(size);
    members.forEach(member -> priorities.put(member.id(), member.id()));
    fitness.put(3L, Fitness.STANDBY);
    for (pattern = 0; pattern < 1 << (size * (size - 1) / 2); pattern++) {
      OptionalLong best =
          LongStream.rangeClosed(1, size).filter(id -> id != 3 && voter(id).reached().size() == size).max();
      for (long first = 1; first <= size; first++) {
        long last = settle(first);
        if (best.isPresent() && last != 3) {
          assertThat(last).as("pattern %s from %s", pattern, first).isEqualTo(best.getAsLong());
        } else if (best.isPresent()) {
          assertThat(voter(last).reached()).hasSize(size);
        }
      }
    }
  }

  @Test
  void aDeadMemberMovesNothing() {
    pattern = bit(1, 3) | bit(2, 3);

    assertThat(rules(1).decide()).isInstanceOfSatisfying(
        Decision.Stay.class, stay -> assertThat(stay.why()).startsWith("it does not reach member \"m3\""));
  }

  @ParameterizedTest
  @EnumSource(names = {"MIXED_CLUSTER", "SENDING_SNAPSHOT"})
  void onlyDamageMovesTheLeaderOfAMixedClusterOrOneThatSendsASnapshot(Circumstance circumstance) {
    circumstances.addAll(List.of(circumstance, Circumstance.SELF_HEALING));
    pattern = bit(1, 3);
    priorities.put(2L, 9L);
    disks.put(2L, new DiskSpeed.Faster(100, 1));
    assertThat(settle(1)).isEqualTo(1);

    fitness.putAll(Map.of(1L, Fitness.DAMAGED, 2L, Fitness.NO_REPORTS));
    assertThat(rules(1).decide()).isInstanceOfSatisfying(
        Decision.Move.class, move -> assertThat(move.reason()).isEqualTo(Reason.DAMAGE));
  }

  @ParameterizedTest
  @EnumSource(names = {"HUNG", "DAMAGED"})
  void aDamagedLeaderStaysIfTheOthersAreNoBetter(Fitness others) {
    fitness.putAll(Map.of(1L, Fitness.DAMAGED, 2L, others, 3L, others));

    assertThat(settle(1)).isEqualTo(1);
  }

  @Test
  void aDamagedLeaderHandsOverToAMemberThatIsNotReadyOnlyIfThatHasCaughtUp() {
    fitness.putAll(Map.of(1L, Fitness.DAMAGED, 2L, Fitness.UNKNOWN, 3L, Fitness.UNKNOWN));
    behind.addAll(List.of(2L, 3L));
    assertThat(settle(1)).isEqualTo(1);

    behind.remove(3L);
    assertThat(rules(1).decide()).isInstanceOfSatisfying(
        Decision.Move.class, move -> assertThat(move.target().id()).isEqualTo(3));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "only the leader's WAL,            4000/4000, 0/0,       0/0,       2",
    "all WALs,                         4000/4000, 1100/1100, 1100/1100, 0",
    "the WALs of a majority,           4000/4000, 4000/4000, 0/0,       0",
    "the leader's WAL and a database,  4000/4000, 0/4000,    0/0,       3",
    "the leader's database and a WAL,  0/4000,    4000/4000, 0/0,       3",
    "all databases,                    0/4000,    0/4000,    0/4000,    0",
    "a stall that has ended,           4000/0,    0/0,       0/0,       0"
  })
  void aStalledLeaderGivesWayOnlyToMembersThatDoFarBetter(
      String stalled, String first, String second, String third, long target) {
    circumstances.addAll(List.of(Circumstance.MIXED_CLUSTER, Circumstance.SENDING_SNAPSHOT));
    waits.putAll(Map.of(1L, waits(first), 2L, waits(second), 3L, waits(third)));

    long chosen = rules(1).decide() instanceof Decision.Move move ? move.target().id() : 0;

    assertThat(chosen).as(stalled).isEqualTo(target);
  }

  @Test
  void aLeaderWhoseWalHangsForLongCountsOnTheVotersThatItDoesNotReach() {
    circumstances.add(Circumstance.MIXED_CLUSTER);
    pattern = bit(1, 3);
    waits.put(1L, waits("4000/4000"));
    assertThat(rules(1).decide()).isInstanceOf(Decision.Stay.class);

    circumstances.add(Circumstance.WAL_HUNG);
    assertThat(rules(1).decide()).isInstanceOfSatisfying(
        Decision.Move.class, move -> assertThat(move.target().id()).isEqualTo(2));
  }

  private static Waits waits(String walAndLongest) {
    String[] nanos = walAndLongest.split("/");
    return Waits.newBuilder().setWalNanos(Long.parseLong(nanos[0])).setLongestNanos(Long.parseLong(nanos[1])).build();
  }

  @Test
  void aStalledLeaderGivesWayToEtcdButNotToAMemberThatIsBehind() {
    waits.put(1L, waits("4000/4000"));
    behind.addAll(List.of(2L, 3L));
    assertThat(rules(1).decide()).isInstanceOf(Decision.Stay.class);

    fitness.put(3L, Fitness.NO_REPORTS);
    assertThat(rules(1).decide()).isInstanceOfSatisfying(
        Decision.Move.class, move -> assertThat(move.target().id()).isEqualTo(3));
  }

  @Test
  void withoutPreVoteACutLinkIsNotMasked() {
    circumstances.add(Circumstance.NO_PRE_VOTE);
    priorities.put(3L, 9L);
    pattern = bit(1, 2) | bit(2, 3);
    assertThat(settle(1)).as("beside a dead member").isEqualTo(3);

    pattern = bit(1, 2);
    assertThat(settle(1)).isEqualTo(1);
  }

  @Test
  void anOperatorsChoiceBeatsAPriorityButNotACutLink() {
    circumstances.add(Circumstance.CHOSEN_BY_OPERATOR);
    priorities.put(2L, 9L);
    assertThat(settle(1)).isEqualTo(1);

    pattern = bit(1, 2);
    assertThat(settle(1)).isEqualTo(3);
  }

  @Test
  void aPriorityDoesNotBringTheLeaderBackToASlowDisk() {
    priorities.put(2L, 9L);
    disks.put(2L, new DiskSpeed.Slower());
    assertThat(settle(1)).isEqualTo(1);

    disks.clear();
    circumstances.add(Circumstance.AFTER_SLOW_DISK);
    assertThat(settle(1)).isEqualTo(1);
  }

  @Test
  void theSuccessorIsTheBestVoterThatHasNotJustFailedToTakeOver() {
    assertThat(rules(1).successor()).map(Voter::id).contains(2L);
    priorities.put(3L, 1L);
    assertThat(rules(1).successor()).map(Voter::id).contains(3L);
    failedTarget = 3;
    assertThat(rules(1).successor()).map(Voter::id).contains(2L);
    fitness.put(2L, Fitness.HUNG);
    assertThat(rules(1).successor()).map(Voter::id).contains(3L);
  }
}
