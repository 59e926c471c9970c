package dev.kvorum.member.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.bolt.CommitSteps;
import dev.kvorum.member.SteppedClock;
import dev.kvorum.member.metrics.Meters;
import org.junit.jupiter.api.Test;

class CommitTimesTest {
  private static final long MILLISECOND = 1_000_000;

  private final SteppedClock clock = new SteppedClock(0);
  private final CommitTimes times = new CommitTimes(clock, new Meters() {});

  private long partBytesAfterCommit(long pagesNanos, long metaNanos) {
    times.begun();
    clock.advance(pagesNanos);
    times.synced();
    clock.advance(metaNanos);
    times.written();
    return times.partBytes();
  }

  @Test
  void thePartsOfACommitGrowOnlyIfEvenASmallSyncIsSlow() {
    assertThat(partBytesAfterCommit(MILLISECOND, 100 * MILLISECOND)).isEqualTo(100_000_000);
    assertThat(partBytesAfterCommit(500 * MILLISECOND, MILLISECOND)).isEqualTo(CommitSteps.PART_BYTES_MIN);
  }
}
