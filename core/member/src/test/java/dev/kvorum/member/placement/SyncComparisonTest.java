package dev.kvorum.member.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.consensus.SyncTotals;
import org.junit.jupiter.api.Test;

class SyncComparisonTest {
  private static final long SECOND = 1_000_000_000;
  private static final SyncTotals FAST = syncs(10, 1_000, 1);
  private static final SyncTotals SLOW = syncs(10, 50_000, 1);

  private final SyncComparison comparison = new SyncComparison(SECOND, SyncTotals.NONE, SyncTotals.NONE);
  private SyncTotals leader = SyncTotals.NONE;
  private SyncTotals follower = SyncTotals.NONE;
  private long nowNanos;

  private static SyncTotals syncs(long count, long eachMicros, long eachKibibytes) {
    return new SyncTotals(count, count * eachMicros * 1_000, count * eachKibibytes * 1_024);
  }

  private static SyncTotals sum(SyncTotals one, SyncTotals other) {
    return new SyncTotals(one.count() + other.count(), one.nanos() + other.nanos(), one.bytes() + other.bytes());
  }

  private boolean isSlowAfter(int seconds, SyncTotals leaderPerSecond, SyncTotals followerPerSecond) {
    for (int i = 0; i < seconds; i++) {
      nowNanos += SECOND;
      leader = sum(leader, leaderPerSecond);
      follower = sum(follower, followerPerSecond);
      comparison.add(nowNanos, leader, follower);
    }
    return comparison.isLeaderSlow(nowNanos);
  }

  @Test
  void aLeaderIsSlowFromItsTwentyFourthSlowSampleUntilItRecovers() {
    assertThat(isSlowAfter(20, SLOW, FAST)).isFalse();
    assertThat(isSlowAfter(6, FAST, FAST)).isFalse();
    assertThat(isSlowAfter(3, SLOW, FAST)).isFalse();
    assertThat(isSlowAfter(1, SLOW, FAST)).isTrue();
    assertThat(comparison.leaderNanos()).isEqualTo(50_000_000);
    assertThat(comparison.followerNanos()).isEqualTo(1_000_000);
    assertThat(isSlowAfter(30, SLOW, FAST)).isTrue();
    assertThat(isSlowAfter(1, FAST, FAST)).isFalse();
  }

  @Test
  void disksThatAreAllSlowOrAllFastDoNotCount() {
    assertThat(isSlowAfter(60, syncs(5, 190_000, 1), SLOW)).isFalse();
    assertThat(isSlowAfter(60, syncs(10, 900, 1), syncs(10, 20, 1))).isFalse();
  }

  @Test
  void spikesDoNotAddUp() {
    for (int i = 0; i < 50; i++) {
      assertThat(isSlowAfter(1, FAST, FAST)).isFalse();
      assertThat(isSlowAfter(1, syncs(1, 900_000, 1), FAST)).isFalse();
    }
  }

  @Test
  void largeBatchesExplainLongSyncsButSmallBatchesDoNot() {
    assertThat(isSlowAfter(60, syncs(5, 80_000, 8_000), syncs(40, 10_000, 1_000))).isFalse();
    assertThat(isSlowAfter(60, syncs(20, 50_000, 100), syncs(1_000, 1_000, 2))).isTrue();
  }

  @Test
  void anIdleClusterGivesNoSamplesAndOldSamplesExpire() {
    assertThat(isSlowAfter(23, SLOW, FAST)).isFalse();
    assertThat(isSlowAfter(600, SyncTotals.NONE, SyncTotals.NONE)).isFalse();
    assertThat(isSlowAfter(1, SLOW, FAST)).isFalse();
  }

  @Test
  void aFollowerWhoseDiskHangsIsNotFast() {
    assertThat(isSlowAfter(60, SLOW, SyncTotals.NONE)).isFalse();
  }

  @Test
  void aRestartOfTheFollowerDiscardsTheSamples() {
    assertThat(isSlowAfter(30, SLOW, FAST)).isTrue();
    follower = SyncTotals.NONE;
    assertThat(isSlowAfter(24, SLOW, FAST)).isFalse();
    assertThat(isSlowAfter(1, SLOW, FAST)).isTrue();
  }
}
