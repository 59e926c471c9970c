package dev.kvorum.healing.space;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DefragmentationLockTest {
  private boolean isLowDefragmenting;
  private final DefragmentationLock low = new DefragmentationLock(1, () -> isLowDefragmenting);
  private final DefragmentationLock high = new DefragmentationLock(-1, () -> false);

  @Test
  void theLowerOfTwoClaimingIdsWins() {
    low.claim();
    high.claim();
    assertThat(low.consentsTo(-1)).isFalse();
    assertThat(high.consentsTo(1)).isTrue();
    assertThat(high.endClaim(false)).isFalse();
    assertThat(low.endClaim(true)).isTrue();
  }

  @Test
  void aDelayedConsentIsVoidAfterItsSenderHasClaimedTheLock() {
    high.claim();
    assertThat(low.consentsTo(-1)).isTrue();
    low.claim();
    assertThat(low.endClaim(high.consentsTo(1))).isTrue();
    assertThat(high.endClaim(true)).isFalse();
  }

  @Test
  void aMemberConsentsOnlyAfterItsOwnDefragmentation() {
    isLowDefragmenting = true;
    assertThat(low.consentsTo(-1)).isFalse();
    isLowDefragmenting = false;
    assertThat(low.consentsTo(-1)).isTrue();
  }

  @Test
  void aRefusedClaimBlocksNoOtherMember() {
    low.claim();
    assertThat(low.endClaim(false)).isFalse();
    assertThat(low.consentsTo(-1)).isTrue();
  }
}
