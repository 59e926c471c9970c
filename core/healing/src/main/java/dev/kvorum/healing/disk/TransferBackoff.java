package dev.kvorum.healing.disk;

/// The pause between two leader transfers for a slow disk. It doubles with each transfer.
///
/// A leader adopts the count of the other members. If the leader's own load makes each leader slow, the transfers of
/// the whole cluster therefore become rare.
final class TransferBackoff {
  private static final int PAUSE_ELECTIONS = 600;
  private static final int DOUBLINGS_MAX = 7;

  /// After this many pauses without a transfer, the count starts again.
  private static final int RESET_PAUSES = 4;

  private final long electionNanos;
  private int count;
  private long lastNanos;

  TransferBackoff(long electionNanos) {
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
      count = otherCount;
      lastNanos = nowNanos - otherAgeNanos;
    }
  }

  int count(long nowNanos) {
    return ageNanos(nowNanos) < RESET_PAUSES * pauseNanos() ? count : 0;
  }

  long ageNanos(long nowNanos) {
    return count == 0 ? 0 : nowNanos - lastNanos;
  }

  long pauseNanos() {
    return (PAUSE_ELECTIONS * electionNanos) << Math.clamp(count - 1L, 0, DOUBLINGS_MAX);
  }
}
