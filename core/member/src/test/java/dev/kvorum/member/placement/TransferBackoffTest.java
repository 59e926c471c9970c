package dev.kvorum.member.placement;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// An election timeout is one nanosecond here.
class TransferBackoffTest {
  @Test
  void thePauseDoublesFromLeaderToLeaderUpToALimit() {
    TransferBackoff leader = new TransferBackoff(Reason.SLOW_DISK, 1);
    long now = -5_000;
    for (long pause : new long[] {600, 1_200, 2_400, 4_800, 9_600, 19_200, 38_400, 76_800, 76_800}) {
      assertThat(leader.allows(now)).isTrue();
      leader.attempted(now);
      TransferBackoff next = new TransferBackoff(Reason.SLOW_DISK, 1);
      next.adopt(now + 7, leader.count(now + 7), leader.ageNanos(now + 7));
      next.adopt(now + 8, 0, 0);
      leader = next;
      now += pause;
      assertThat(leader.allows(now - 1)).isFalse();
    }
  }

  @Test
  void aHigherCountOfOlderTransfersDoesNotEndThePause() {
    TransferBackoff backoff = new TransferBackoff(Reason.CUT_LINK, 1);
    backoff.attempted(100);
    backoff.adopt(101, 2, 90);
    assertThat(backoff.allows(107)).isFalse();
    assertThat(backoff.allows(108)).isTrue();
  }

  @Test
  void aLongTimeWithoutATransferResetsThePause() {
    TransferBackoff backoff = new TransferBackoff(Reason.SLOW_DISK, 1);
    backoff.attempted(0);
    backoff.attempted(600);
    backoff.attempted(600 + 4 * 1_200);
    assertThat(backoff.pauseNanos()).isEqualTo(600);
  }
}
