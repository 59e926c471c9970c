package dev.kvorum.healing.space;

import java.util.function.BooleanSupplier;

/// This member's part of the agreement that only one member defragments at a time.
///
/// A member *claims* the lock, and gets it when all other members have consented. A member does not consent while it
/// defragments. Of two members with open claims, the member with the higher ID withdraws. A consent promises nothing,
/// because the consenting member must itself ask before it begins. So the lock needs no leader, no timeout and no
/// stored state, and a crash releases it.
final class DefragmentationLock {
  private final long memberId;
  private final BooleanSupplier isDefragmenting;
  private boolean isClaimed;

  DefragmentationLock(long memberId, BooleanSupplier isDefragmenting) {
    this.memberId = memberId;
    this.isDefragmenting = isDefragmenting;
  }

  /// Call it before the other members are asked, and not again before [#endClaim].
  void claim() {
    isClaimed = true;
  }

  /// Answers the claim of another member.
  boolean consentsTo(long claimant) {
    if (isDefragmenting.getAsBoolean() || (isClaimed && Long.compareUnsigned(memberId, claimant) < 0)) {
      return false;
    }
    isClaimed = false;
    return true;
  }

  /// @return whether this member may defragment; it must then begin before it answers another claim
  boolean endClaim(boolean haveAllConsented) {
    boolean isAcquired = isClaimed && haveAllConsented;
    isClaimed = false;
    return isAcquired;
  }
}
