package dev.kvorum.healing.compare;

/// The pauses of a periodic job after a start. They double until they are the job's period, and until then each member
/// has its own. Members that have started together would otherwise run the job, and delay a quorum, at the same moment.
public final class StaggeredPauses {
  private final long memberId;
  private final long periodNanos;
  private long nominalNanos;

  StaggeredPauses(long memberId, long firstNanos, long periodNanos) {
    this.memberId = memberId;
    this.periodNanos = periodNanos;
    this.nominalNanos = Math.min(firstNanos, periodNanos);
  }

  /// More than a quarter of `nanos`, and at most all of it. Member IDs are hashes, so they spread the members.
  public static long stagger(long memberId, long nanos) {
    return nanos - Long.remainderUnsigned(memberId, nanos - nanos / 4);
  }

  /// The current pause, which is the same for all members.
  long nominalNanos() {
    return nominalNanos;
  }

  /// Doubles the pause, and returns this member's.
  long nextNanos() {
    if (nominalNanos == periodNanos) {
      return periodNanos;
    }
    nominalNanos = nominalNanos > periodNanos / 2 ? periodNanos : 2 * nominalNanos;
    return stagger(memberId, nominalNanos);
  }
}
