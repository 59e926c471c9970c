package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Links that stay cut, and links that flap.
class CutLinksTest {
  private static final long MASKED_NANOS = 5 * SECOND;

  /// Enough for an election, a transfer for a cut link and one for priority.
  private static final long SETTLED_NANOS = 20 * SECOND;

  private static final long LASTING_NANOS = Tier.count(0, 200) * SECOND;

  /// The ten patterns that leave the links of a member intact, without priorities and with a preferred leader.
  @ParameterizedTest
  @CsvSource({"0, 0, 0, 0", "1, 1, 2, 0"})
  void allOfThreeServeIfOneReachesTheOthers(int leader, long first, long second, long third) {
    for (int pattern = 0; pattern < 1 << 6; pattern++) {
      if (!intactMembers(pattern, 3).isEmpty()) {
        play(pattern, leader, pattern, first, second, third);
      }
    }
  }

  @LongTier
  @ParameterizedTest
  @CsvSource({"0, 0, 0", "0, 1, 2", "2, 0, 1"})
  void everyPatternAmongThreeSettlesWithEveryLeader(long first, long second, long third) {
    for (int leader = 0; leader < 3; leader++) {
      for (int pattern = 0; pattern < 1 << 6; pattern++) {
        play(pattern, leader, pattern, first, second, third);
      }
    }
  }

  /// In two of three patterns, the links of one member are left intact.
  @SeededTest
  void randomPatternsAmongFiveSettle(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    for (int i = 0; i < Tier.count(3, 45); i++) {
      int intact = i % 3 == 2 ? -1 : random.nextInt(5);
      int percent = 10 + random.nextInt(90);
      int pattern = 0;
      for (int link = 0; link < 20; link++) {
        boolean isCut = from(link, 5) != intact && to(link, 5) != intact && random.nextInt(100) < percent;
        pattern |= isCut ? 1 << link : 0;
      }
      play(random.nextLong(), random.nextInt(5), pattern, random.longs(5, 0, i % 2 == 0 ? 1 : 4).toArray());
    }
  }

  private static int from(int link, int members) {
    return link / (members - 1);
  }

  private static int to(int link, int members) {
    return (from(link, members) + 1 + link % (members - 1)) % members;
  }

  private static IntStream cutsIn(int pattern, int members) {
    return IntStream.range(0, members * (members - 1)).filter(link -> (pattern >> link & 1) != 0);
  }

  private static List<Integer> intactMembers(int pattern, int members) {
    return IntStream.range(0, members)
        .filter(one -> cutsIn(pattern, members).noneMatch(cut -> from(cut, members) == one || to(cut, members) == one))
        .boxed()
        .toList();
  }

  /// @param pattern a bit for each direction of each link, set if it is cut
  private static void play(long seed, int leader, int pattern, long... priorities) {
    assertThatCode(() -> settles(new PlacementStage(seed, priorities), leader, pattern))
        .as("seed %d, leader %d, pattern %d, priorities %s", seed, leader, pattern, Arrays.toString(priorities))
        .doesNotThrowAnyException();
  }

  /// A member with intact links stays in touch with the old leader, so its log lets Raft elect it.
  private static void settles(PlacementStage run, int leader, int pattern) {
    int size = run.nodes.size();
    run.moveLeader(run.nodes.get(leader));
    cutsIn(pattern, size)
        .forEach(
            link ->
                run.cluster.network().cut(
                    run.nodes.get(from(link, size)).address(), run.nodes.get(to(link, size)).address()));
    List<Node> intact = intactMembers(pattern, size).stream().map(run.nodes::get).toList();
    run.stage.pass(SETTLED_NANOS);
    int transfers = run.transfers();
    assertThat(transfers).isLessThanOrEqualTo(2);
    if (!intact.isEmpty()) {
      assertThat(intact).contains(run.leader());
      long term = run.term();
      run.assertAllServe();
      run.stage.pass(LASTING_NANOS);
      run.assertAllServe();
      assertThat(run.term()).isEqualTo(term);
    } else {
      run.stage.pass(LASTING_NANOS / 10);
    }
    assertThat(run.transfers()).isEqualTo(transfers);
    run.end();
  }

  /// The cut comes at each tenth of a round of reports.
  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true"})
  void aCutBetweenTheLeaderAndAFollowerIsMaskedWithinFiveSeconds(boolean isOutCut, boolean isInCut) {
    for (int phase = 0; phase < 10; phase += Tier.count(5, 1)) {
      PlacementStage run = new PlacementStage(phase, 0, 0, 0);
      run.stage.pass(phase * SECOND / 20);
      Node leader = run.leader();
      Node follower = run.follower(phase % 2);
      long cutNanos = run.stage.scheduler.now();
      if (isOutCut) {
        run.cluster.network().cut(leader.address(), follower.address());
      }
      if (isInCut) {
        run.cluster.network().cut(follower.address(), leader.address());
      }
      run.awaitLeader(run.follower(1 - phase % 2), MASKED_NANOS);
      run.assertAllServe();

      assertThat(run.stage.scheduler.now() - cutNanos).isLessThan(MASKED_NANOS);
      run.end();
    }
  }

  @Test
  void aLinkThatIsDownForOneSecondAtATimeCausesAtMostOneTransfer() {
    assertThat(flap(1, 20)).hasSizeLessThanOrEqualTo(1);
  }

  @Test
  void transfersBackToAPreferredMemberOnAFlappingLinkBecomeRarer() {
    List<Long> transfers = flap(15, 200);

    assertThat(transfers).hasSize(7); // away and back in turn
    assertThat(transfers.get(6) - transfers.get(4)).isGreaterThan(transfers.get(2) - transfers.get(0));
  }

  @LongTier
  @ParameterizedTest
  @ValueSource(ints = {1, 4, 15, 40, 120})
  void aLinkThatFlapsForAnHourCausesFewTransfers(int seconds) {
    List<Long> transfers = flap(seconds, 3_600);

    assertThat(transfers).hasSizeLessThanOrEqualTo(17); // seven pauses for priority fit between eight returns
    assertThat(transfers.stream().filter(second -> second > 1_800)).hasSizeLessThanOrEqualTo(4);
  }

  /// A link of the preferred member is down and up in turn, for `seconds` each.
  ///
  /// @return the second of each transfer
  private static List<Long> flap(int seconds, int totalSeconds) {
    PlacementStage run = new PlacementStage(1, 1, 0, 0);
    run.awaitLeader(run.nodes.getFirst(), SETTLED_NANOS);
    run.stage.pass(SECOND);
    int before = run.transfers();
    List<Long> transfers = new ArrayList<>();
    for (long second = 0; second < totalSeconds; second++) {
      if (second % (2L * seconds) == 0) {
        run.cut(run.nodes.get(0), run.nodes.get(1));
      } else if (second % seconds == 0) {
        run.cluster.network().heal();
      }
      run.stage.pass(SECOND);
      while (before + transfers.size() < run.transfers()) {
        transfers.add(second);
      }
    }
    run.assertAllServe();
    run.end();
    return transfers;
  }

  @Test
  void aCutThatFollowsTheLeaderCausesEverRarerTransfers() {
    PlacementStage run = new PlacementStage(1, 0, 0, 0);
    long endNanos = run.stage.scheduler.now() + 60 * SECOND;
    while (run.stage.scheduler.now() < endNanos) {
      Node leader = run.leader();
      run.cut(leader, run.follower(0));
      long leftNanos = endNanos - run.stage.scheduler.now();
      run.stage.within(leftNanos, () -> !Stage.leads(leader) && run.cluster.leader() != null);
      run.cluster.network().heal();
    }

    assertThat(run.transfers()).isEqualTo(4); // with pauses of 4, 8 and 16 s
    run.end();
  }
}
