package dev.kvorum.healing.space;

/// Decides when an alarm of one type is cleared. Its cause must have been absent for some time, and that time doubles
/// whenever the alarm returns soon. A request that is larger than the remaining room would otherwise raise `NOSPACE`
/// again and again.
///
/// Followers observe the alarm too, so a new leader does not always start with the shortest delay.
final class AlarmPolicy {
  static final int USED_PERCENT_MAX = 90;

  private static final int DELAY_ELECTIONS = 3;
  private static final int DOUBLINGS_MAX = 7;

  /// After this time without an alarm, the delay is short again.
  private static final int RESET_ELECTIONS = 600;

  private final long electionNanos;

  /// How often the alarm has been cleared recently.
  private int clearings;

  private boolean wasRaised;
  private long clearedNanos;
  private boolean wasResolved;
  private long resolvedNanos;

  AlarmPolicy(long electionNanos) {
    this.electionNanos = electionNanos;
  }

  /// @param quotaBytes not positive for no limit
  static boolean hasRoom(long liveBytes, long quotaBytes) {
    return quotaBytes <= 0 || missingBytes(liveBytes, quotaBytes) <= 0;
  }

  /// What a member must free to have room.
  static long missingBytes(long liveBytes, long quotaBytes) {
    return liveBytes - quotaBytes / 100 * USED_PERCENT_MAX;
  }

  void observe(long nowNanos, boolean isRaised) {
    if (wasRaised && !isRaised) {
      clearings++;
      clearedNanos = nowNanos;
      wasResolved = false;
    } else if (!wasRaised && nowNanos - clearedNanos >= RESET_ELECTIONS * electionNanos) {
      clearings = 0;
    }
    wasRaised = isRaised;
  }

  /// New room was made, so the earlier clearings say nothing about the next one.
  void resetDelay() {
    clearings = 0;
  }

  /// @param isResolved whether the cause of the alarm is known to be absent now
  void observeCause(long nowNanos, boolean isResolved) {
    if (!wasResolved) {
      resolvedNanos = nowNanos;
    }
    wasResolved = isResolved && wasRaised;
  }

  boolean mayClear(long nowNanos) {
    long delayNanos = (DELAY_ELECTIONS * electionNanos) << Math.min(clearings, DOUBLINGS_MAX);
    return wasResolved && nowNanos - resolvedNanos >= delayNanos;
  }
}
