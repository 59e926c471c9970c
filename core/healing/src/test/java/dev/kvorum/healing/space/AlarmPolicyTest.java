package dev.kvorum.healing.space;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// An election timeout is one nanosecond here.
class AlarmPolicyTest {
  private final AlarmPolicy policy = new AlarmPolicy(1);
  private long now = -100;

  private boolean mayClear(boolean isRaised, boolean isResolved) {
    policy.observe(++now, isRaised);
    policy.observeCause(now, isResolved);
    return policy.mayClear(now);
  }

  private int raiseAndCountDelay() {
    int delay = 0;
    while (delay < 1_000 && !mayClear(true, true)) {
      delay++;
    }
    assertThat(mayClear(false, true)).isFalse();
    return delay;
  }

  @Test
  void roomIsATenthOfTheQuota() {
    assertThat(AlarmPolicy.hasRoom(900, 1_000)).isTrue();
    assertThat(AlarmPolicy.hasRoom(901, 1_000)).isFalse();
    assertThat(AlarmPolicy.hasRoom(901, -1)).isTrue();
    assertThat(AlarmPolicy.hasRoom(901, Long.MAX_VALUE)).isTrue();
  }

  @Test
  void theCauseMustBeAbsentWithoutABreak() {
    for (int i = 0; i < 20; i++) {
      assertThat(mayClear(true, i % 4 != 3)).isFalse();
    }
    assertThat(raiseAndCountDelay()).isEqualTo(3);
  }

  @Test
  void theDelayDoublesWhileTheAlarmReturnsSoon() {
    for (int delay : new int[] {3, 6, 12, 24, 48, 96, 192, 384, 384}) {
      assertThat(raiseAndCountDelay()).isEqualTo(delay);
    }
    now += 600;
    assertThat(raiseAndCountDelay()).isEqualTo(3);
  }
}
