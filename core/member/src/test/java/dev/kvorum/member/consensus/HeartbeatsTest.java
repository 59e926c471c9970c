package dev.kvorum.member.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Clock;
import org.junit.jupiter.api.Test;

class HeartbeatsTest {
  private static final long INTERVAL = 100;

  private long now;
  private int late;

  private final Heartbeats heartbeats =
      new Heartbeats(
          new Clock() {
            @Override
            public long nanos() {
              return now;
            }

            @Override
            public long wallMillis() {
              return 0;
            }
          },
          INTERVAL,
          () -> late++);

  private int lateAfter(long nanos, long to) {
    now += nanos;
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
