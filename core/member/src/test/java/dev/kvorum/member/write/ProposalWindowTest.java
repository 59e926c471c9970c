package dev.kvorum.member.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.config.BatchSizes;
import dev.kvorum.member.write.ProposalWindow.Sample;
import org.junit.jupiter.api.Test;

class ProposalWindowTest {
  private static final long SIZE_MIN = BatchSizes.DEFAULT.windowCost();
  private static final long MILLISECOND = 1_000_000;
  private static final long DEMAND = 1_000 * SIZE_MIN;

  private final ProposalWindow window = new ProposalWindow(SIZE_MIN, 100 * MILLISECOND);

  /// A flood on a member that needs `fixedNanos` for a commit, and more time for each smallest window.
  ///
  /// @return the time of the last round
  private long flood(int rounds, long fixedNanos, long commitNanosPerMin, long applyNanosPerMin) {
    long nanos = 0;
    for (int i = 0; i < rounds; i++) {
      long cost = Math.min(DEMAND, window.size());
      long commitNanos = fixedNanos + commitNanosPerMin * cost / SIZE_MIN;
      nanos = commitNanos + applyNanosPerMin * cost / SIZE_MIN;
      window.measure(new Sample(ProposalCost.ENTRY, commitNanos, nanos, cost, cost));
    }
    return nanos;
  }

  private void writeAlone(long nanos) {
    window.measure(new Sample(ProposalCost.ENTRY, nanos, nanos, ProposalCost.ENTRY, ProposalCost.ENTRY));
  }

  @Test
  void onAFastDiskAWriteTakesATwentiethOfAHeartbeatInterval() {
    writeAlone(MILLISECOND / 2);

    assertThat(flood(5, MILLISECOND / 2, 0, MILLISECOND / 2)).isBetween(4 * MILLISECOND, 6 * MILLISECOND);
  }

  @Test
  void itsOwnQueueInFrontOfTheDiskDoesNotOpenIt() {
    writeAlone(MILLISECOND);

    assertThat(flood(1_000, MILLISECOND, MILLISECOND, 0)).isBetween(4 * MILLISECOND, 6 * MILLISECOND);
  }

  @Test
  void aSlowApplyLoopGetsTheSmallestWindow() {
    flood(5, MILLISECOND, 0, 50 * MILLISECOND);

    assertThat(window.size()).isEqualTo(SIZE_MIN);
  }

  @Test
  void itStaysOpenIfTheTimeGoesToDisksAndLinks() {
    writeAlone(40 * MILLISECOND);
    flood(5, 80 * MILLISECOND, 0, 10_000);
    writeAlone(40 * MILLISECOND);

    assertThat(window.size()).isEqualTo(ProposalWindow.OPEN);
  }

  @Test
  void itFollowsADiskThatBecomesSlowAndFastAgain() {
    flood(5, MILLISECOND, 0, MILLISECOND);

    assertThat(flood(12, 30 * MILLISECOND, 0, MILLISECOND)).isBetween(80 * MILLISECOND, 100 * MILLISECOND);
    assertThat(flood(5, MILLISECOND, 0, MILLISECOND)).isBetween(4 * MILLISECOND, 6 * MILLISECOND);
  }

  @Test
  void itOpensAtOnceIfACommitTakesAHeartbeatInterval() {
    flood(5, MILLISECOND, 0, 50 * MILLISECOND);
    flood(1, 600 * MILLISECOND, 0, 0);

    assertThat(window.size()).isEqualTo(ProposalWindow.OPEN);
  }
}
