package dev.kvorum.state.lease;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// In seconds: a gap of 2 is healthy.
class LeaseClockTest {
  private final LeaseClock clock = new LeaseClock(2);

  @Test
  void itRunsWhileRenewalsCanBeTaken() {
    clock.start(100);
    for (int now = 101; now <= 110; now += 2) {
      assertThat(clock.renewable(now)).isZero();
      assertThat(clock.at(now)).isEqualTo(now);
    }
  }

  @Test
  void nothingOfAStallCounts() {
    clock.start(100);
    assertThat(clock.renewable(102)).isZero();
    assertThat(clock.renewable(132)).isEqualTo(30);
    assertThat(clock.at(132)).as("where it stood when the last renewal could be taken").isEqualTo(102);
    assertThat(clock.renewable(133)).isZero();
    assertThat(clock.at(133)).isEqualTo(103);
  }

  @Test
  void theTimeBeforeThereWasALeaseIsNoStall() {
    clock.start(100);
    clock.renewable(110);
    clock.start(1_000);
    assertThat(clock.renewable(1_001)).isZero();
    assertThat(clock.at(1_001)).isEqualTo(991);
  }
}
