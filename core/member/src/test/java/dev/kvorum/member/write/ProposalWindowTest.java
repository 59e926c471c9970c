package dev.kvorum.member.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.apply.CommitTime;
import dev.kvorum.member.config.BatchSizes;
import dev.kvorum.member.write.ProposalWindow.Sample;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members with more proposals than fit, in front of a log with a fixed delay and a fixed speed.
class ProposalWindowTest {
  private static final long MILLI = 1_000_000;
  private static final long COST = 1_280;
  private static final long SIZE_MIN = BatchSizes.DEFAULT.windowCost();

  /// About 60,000 small puts a second.
  private static final long NANOS_PER_COST = 13;

  private long now;
  private long waitedNanos;
  private long latencyNanos;
  private double utilization;

  private static List<ProposalWindow> members(int count) {
    return Stream.generate(() -> new ProposalWindow(SIZE_MIN, 0)).limit(count).toList();
  }

  private Sample sample(long proposedNanos, long appliedNanos, long walNanos, long passedCost) {
    return new Sample(
        COST, proposedNanos - waitedNanos, proposedNanos, new CommitTime(appliedNanos, walNanos), appliedNanos,
        passedCost);
  }

  private void run(List<ProposalWindow> members, long delayNanos, int rounds) {
    for (int i = 0; i < rounds; i++) {
      long inRaft = members.stream().mapToLong(ProposalWindow::size).sum();
      long sent = now;
      latencyNanos = Math.max(delayNanos, inRaft * NANOS_PER_COST);
      utilization = (double) inRaft * NANOS_PER_COST / latencyNanos;
      now += latencyNanos;
      for (ProposalWindow member : members) {
        member.full();
        member.measure(sample(sent, now, 0, inRaft), 3);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 40, 150})
  void theLogIsKeptBusyAtAnyDistanceAndItsQueueStaysShort(int delayMillis) {
    run(members(1), delayMillis * MILLI, 12);

    assertThat(utilization).isEqualTo(1);
    assertThat(latencyNanos).isLessThanOrEqualTo(2L * delayMillis * MILLI);
  }

  @Test
  void theWindowFollowsADiskThatBecomesSlowAndFastAgain() {
    List<ProposalWindow> members = members(3);
    run(members, MILLI, 1_000);
    run(members, 100 * MILLI, 20);
    assertThat(utilization).isEqualTo(1);

    run(members, MILLI, 1);
    members.forEach(member -> member.measure(sample(now - MILLI, now, 0, 0), 3));
    run(members, MILLI, 20);
    assertThat(latencyNanos).isLessThan(6 * MILLI);
  }

  @Test
  void aVeryFastDiskStillGetsBatchesOfSeveralMilliseconds() {
    run(members(1), MILLI / 5, 12);

    assertThat(latencyNanos).isBetween(4 * MILLI, 5 * MILLI);
  }

  @Test
  void membersThatBeginOneAfterTheOtherDoNotDriveTheQueueUp() {
    List<ProposalWindow> members = members(3);
    for (int busy = 1; busy <= 3; busy++) {
      run(members.subList(0, busy), 10 * MILLI, 5_000);
    }
    long settledNanos = latencyNanos;
    run(members, 10 * MILLI, 50_000);

    assertThat(latencyNanos).isLessThanOrEqualTo(settledNanos).isLessThan(50 * MILLI);
  }

  @Test
  void aMemberThatFindsTheLogFullGetsAShareOfIt() {
    ProposalWindow window = new ProposalWindow(SIZE_MIN, 0);
    for (long sent = 0; sent < 1_000 * MILLI; sent += 100 * MILLI) {
      window.full();
      window.measure(sample(sent, sent + 100 * MILLI, 0, 12 << 20), 3);
    }

    assertThat(window.size()).isEqualTo(2 << 20);
  }

  @Test
  void aNewMemberCanMeasureBeforeItKnowsTheVoters() {
    ProposalWindow window = new ProposalWindow(SIZE_MIN, 0);
    window.measure(sample(0, MILLI, 0, COST), 0);

    assertThat(window.size()).isEqualTo(SIZE_MIN);
  }

  /// Every fourth commit takes a millisecond, and the others take `slowNanos`.
  private ProposalWindow afterRarelyFastCommits(int rounds, long slowNanos, long slowWalNanos) {
    ProposalWindow window = new ProposalWindow(SIZE_MIN, 0);
    for (int round = 0; round < rounds; round++) {
      boolean isFast = round % 4 == 0;
      long nanos = isFast ? MILLI : slowNanos;
      window.full();
      window.measure(sample(now, now + nanos, isFast ? MILLI : slowWalNanos, window.size()), 3);
      now += nanos;
    }
    return window;
  }

  @Test
  void aDiskWhoseSyncsAreOnlyRarelyFastGetsLargeBatches() {
    ProposalWindow window = afterRarelyFastCommits(100, 30 * MILLI, 30 * MILLI);

    assertThat(window.size()).isGreaterThan(16 * SIZE_MIN);
  }

  @ParameterizedTest
  @ValueSource(ints = {500, 2_500})
  void onBusyProcessorsTheWindowGrowsBeforeWritesTimeOut(int waitedMillis) {
    waitedNanos = waitedMillis * MILLI;
    ProposalWindow window = afterRarelyFastCommits(20, 60 * MILLI, MILLI);

    assertThat(window.size()).isEqualTo(waitedMillis < 1_000 ? SIZE_MIN : ProposalWindow.SIZE_MAX);
  }

  @Test
  void aWindowThatIsNotUsedDoesNotGrow() {
    ProposalWindow window = new ProposalWindow(SIZE_MIN, 0);
    for (long sent = 0; sent < 1_000 * MILLI; sent += MILLI) {
      window.measure(sample(sent, sent + MILLI, 0, COST), 3);
    }

    assertThat(window.size()).isEqualTo(SIZE_MIN);
  }
}
