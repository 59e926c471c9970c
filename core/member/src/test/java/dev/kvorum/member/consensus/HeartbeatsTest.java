package dev.kvorum.member.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.SteppedClock;
import org.junit.jupiter.api.Test;

class HeartbeatsTest {
  private static final long INTERVAL = 100;

  private final SteppedClock clock = new SteppedClock(0);
  private int late;

  private final Heartbeats heartbeats = new Heartbeats(clock, INTERVAL, () -> late++);

  private int lateAfter(long nanos, long to) {
    clock.advance(nanos);
    heartbeats.sent(to);
    return late;
  }

  @Test
  void oneIsLateAfterTwoIntervals() {
    assertThat(lateAfter(5_000, 1)).as("the first").isZero();
    assertThat(lateAfter(2 * INTERVAL, 1)).isZero();
    assertThat(lateAfter(2 * INTERVAL + 1, 1)).isEqualTo(1);
    assertThat(lateAfter(INTERVAL, 1)).isEqualTo(1);
  }

  @Test
  void eachFollowerCountsForItself() {
    heartbeats.sent(1);
    assertThat(lateAfter(3 * INTERVAL, 2)).isZero();
    assertThat(lateAfter(0, 1)).isEqualTo(1);
  }

  @Test
  void whatWasSentUnderAnotherLeadershipDoesNotCount() {
    heartbeats.sent(1);
    heartbeats.leaderChanged();
    assertThat(lateAfter(9 * INTERVAL, 1)).isZero();
  }
}
