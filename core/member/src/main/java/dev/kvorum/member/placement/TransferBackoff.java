package dev.kvorum.member.placement;

/// The pause between two leader transfers for the same [Reason]. It doubles with each transfer.
///
/// Members adopt each other's counts. If the cause follows the leader, as its own load can, the transfers of the whole
/// cluster therefore become rare.
final class TransferBackoff {
  /// After this many pauses without a transfer, and the memory of the reason, the count starts again.
  private static final int RESET_PAUSES = 4;

  private final Reason reason;
  private final long electionNanos;
  private int count;
  private long lastNanos;

  TransferBackoff(Reason reason, long electionNanos) {
    this.reason = reason;
    this.electionNanos = electionNanos;
  }

  boolean allows(long nowNanos) {
    return count == 0 || ageNanos(nowNanos) >= pauseNanos();
  }

  /// A transfer that fails counts too, because it also interrupts writes.
  void attempted(long nowNanos) {
    count = count(nowNanos) + 1;
    lastNanos = nowNanos;
  }

  /// Takes the [#count] and the [#ageNanos] of another member.
  void adopt(long nowNanos, int otherCount, long otherAgeNanos) {
    if (otherCount > count(nowNanos)) {
      lastNanos = nowNanos - (count == 0 ? otherAgeNanos : Math.min(otherAgeNanos, ageNanos(nowNanos)));
      count = otherCount;
    }
  }

  int count(long nowNanos) {
    return ageNanos(nowNanos) < Math.max(RESET_PAUSES * pauseNanos(), reason.memory * electionNanos) ? count : 0;
  }

  long ageNanos(long nowNanos) {
    return count == 0 ? 0 : nowNanos - lastNanos;
  }

  long pauseNanos() {
    return (reason.pause * electionNanos) << Math.clamp(count - 1L, 0, reason.doublingsMax);
  }
}
