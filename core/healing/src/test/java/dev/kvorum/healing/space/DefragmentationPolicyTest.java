package dev.kvorum.healing.space;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.healing.space.DefragmentationPolicy.Attempt;
import dev.kvorum.healing.space.DefragmentationPolicy.Reason;
import dev.kvorum.member.config.HealingOptions;
import dev.kvorum.state.backend.BackendSize;
import org.junit.jupiter.api.Test;

/// An election timeout is one nanosecond here, and sizes are in MiB.
class DefragmentationPolicyTest {
  private final DefragmentationPolicy policy = withQuota(1_000);

  private static DefragmentationPolicy withQuota(long quota) {
    return new DefragmentationPolicy(HealingOptions.DEFAULT, quota << 20, 1);
  }

  private static BackendSize size(long file, long live) {
    return new BackendSize(file << 20, live << 20, live << 20);
  }

  @Test
  void theShareAndTheAmountOfFreePagesMustBothBeReached() {
    assertThat(policy.due(-9, size(128, 64), 0, false).map(Attempt::reason)).contains(Reason.FREE_PAGES);
    assertThat(policy.due(0, size(400, 201), 5, false)).isEmpty();
    assertThat(policy.due(0, size(64, 1), 5, false)).isEmpty();
  }

  @Test
  void aFileNearASmallQuotaNeedsOnlyTheShare() {
    assertThat(withQuota(10).due(0, size(9, 4), 0, false)).isPresent();
    assertThat(withQuota(10).due(0, size(7, 1), 0, false)).isEmpty();
    assertThat(withQuota(-1).due(0, size(9, 4), 5, true)).isEmpty();
  }

  @Test
  void aFullDatabaseIsTriedOnceAfterEachCompaction() {
    BackendSize full = size(1_000, 1_000);
    assertThat(policy.due(0, full, -1, true)).isEmpty();
    policy.succeeded(1, policy.due(0, full, 5, true).orElseThrow(), full);
    assertThat(policy.due(2, full, 6, true).map(Attempt::reason)).contains(Reason.ALARM);
    assertThat(policy.due(1_000_000, full, 5, true)).isEmpty();
  }

  @Test
  void attemptsWithoutGainBecomeRareButDoNotDelayOtherReasons() {
    BackendSize dense = size(850, 850);
    long now = 0;
    for (int i = 1; i <= 12; i++) {
      policy.succeeded(now, policy.due(now, dense, i, false).orElseThrow(), size(840, 840));
      assertThat(policy.due(now + 60, size(850, 100), i + 1, false)).isPresent();
      now += 60L << Math.min(i, 10);
      assertThat(policy.due(now - 1, dense, i + 1, false)).isEmpty();
    }
    policy.succeeded(now, policy.due(now, dense, 13, false).orElseThrow(), size(500, 500));
    assertThat(policy.pauseNanos(Reason.NEAR_QUOTA)).isEqualTo(60);
  }

  @Test
  void failuresDoubleThePauseEvenDuringAnAlarm() {
    BackendSize full = size(1_000, 1_000);
    long now = 0;
    for (int pause : new int[] {120, 240, 480}) {
      policy.failed(now, policy.due(now, full, 5, true).orElseThrow());
      now += pause;
      assertThat(policy.due(now - 1, full, 5, true)).isEmpty();
    }
  }

  @Test
  void aLongDefragmentationIsFollowedByALongPause() {
    BackendSize sparse = size(500, 100);
    policy.succeeded(100, policy.due(0, sparse, 5, false).orElseThrow(), size(100, 100));
    assertThat(policy.due(1_099, sparse, 6, false)).isEmpty();
    assertThat(policy.due(1_100, sparse, 6, false)).isPresent();
  }
}
