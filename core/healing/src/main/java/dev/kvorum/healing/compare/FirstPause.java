package dev.kvorum.healing.compare;

/// The first pause of a periodic job. Members that have started together would otherwise run the job, and delay a
/// quorum, at the same moment.
public final class FirstPause {
  private FirstPause() {}

  /// More than a quarter of the period, and at most all of it. Member IDs are hashes, so they spread the members.
  public static long nanos(long memberId, long periodNanos) {
    return periodNanos - Long.remainderUnsigned(memberId, periodNanos - periodNanos / 4);
  }
}
