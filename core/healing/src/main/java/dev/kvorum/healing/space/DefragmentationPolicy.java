package dev.kvorum.healing.space;

import dev.kvorum.member.config.HealingOptions;
import dev.kvorum.state.backend.BackendSize;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/// Decides when a member's database is due for a defragmentation.
///
/// Free pages do not count against the quota, but partly filled pages do. Only a compaction leaves many of those, and
/// their number is unknown. Near the quota, a defragmentation is therefore tried after a compaction.
final class DefragmentationPolicy {
  private static final int NEAR_QUOTA_PERCENT = 80;
  private static final int GAIN_PERCENT_MIN = 5;
  private static final int PAUSE_ELECTIONS = 60;

  /// A pause is also at least this many times as long as the last defragmentation.
  private static final int PAUSE_DURATIONS = 10;

  private static final int DOUBLINGS_MAX = 10;

  /// For a new WAL segment, and for the growth of both database files during the copy.
  private static final long RESERVE_BYTES = 128L << 20;

  private final HealingOptions options;
  private final long quotaBytes;
  private final long electionNanos;

  /// For each reason, the last attempts in a row that gained too little.
  private final Map<Reason, Integer> useless = new EnumMap<>(Reason.class);

  private int failures;
  private long defragmentedCompactRevision;
  private long endedNanos;
  private long basePauseNanos;

  enum Reason {
    /// `NOSPACE` is raised, and this member has too little room.
    ALARM,
    FREE_PAGES,
    NEAR_QUOTA
  }

  /// A defragmentation, with the state of the database at its start.
  record Attempt(Reason reason, BackendSize size, long compactRevision, long begunNanos) {}

  /// @param quotaBytes not positive for no limit
  DefragmentationPolicy(HealingOptions options, long quotaBytes, long electionNanos) {
    this.options = options;
    this.quotaBytes = quotaBytes;
    this.electionNanos = electionNanos;
  }

  /// The free space on the disk without which no defragmentation begins.
  static long neededDiskBytes(BackendSize size) {
    return size.liveBytes() + size.liveBytes() / 8 + RESERVE_BYTES;
  }

  /// @param compactRevision of the last finished compaction
  Optional<Attempt> due(long nowNanos, BackendSize size, long compactRevision, boolean hasAlarm) {
    boolean isCompacted = compactRevision > defragmentedCompactRevision;
    for (Reason reason : Reason.values()) {
      boolean applies =
          switch (reason) {
            case ALARM -> isCompacted && hasAlarm && !AlarmPolicy.hasRoom(size.liveBytes(), quotaBytes);
            case FREE_PAGES -> hasEnoughFree(size);
            case NEAR_QUOTA -> isCompacted && isNearQuota(size.liveBytes());
          };
      if (applies && (basePauseNanos == 0 || nowNanos - endedNanos >= pauseNanos(reason))) {
        return Optional.of(new Attempt(reason, size, compactRevision, nowNanos));
      }
    }
    return Optional.empty();
  }

  /// With a small quota, the file never has the minimum of free bytes.
  private boolean hasEnoughFree(BackendSize size) {
    long freeBytes = size.bytes() - size.liveBytes();
    return freeBytes * 100 >= size.bytes() * options.defragmentPercent()
        && (freeBytes >= options.defragmentBytesMin() || isNearQuota(size.bytes()));
  }

  private boolean isNearQuota(long bytes) {
    return quotaBytes > 0 && bytes > quotaBytes / 100 * NEAR_QUOTA_PERCENT;
  }

  void succeeded(long nowNanos, Attempt attempt, BackendSize after) {
    ended(nowNanos, attempt);
    failures = 0;
    defragmentedCompactRevision = attempt.compactRevision();
    ToLongFunction<BackendSize> bytes =
        attempt.reason() == Reason.FREE_PAGES ? BackendSize::bytes : BackendSize::liveBytes;
    if (bytes.applyAsLong(after) * 100 <= bytes.applyAsLong(attempt.size()) * (100 - GAIN_PERCENT_MIN)) {
      useless.remove(attempt.reason());
    } else {
      useless.merge(attempt.reason(), 1, Integer::sum);
    }
  }

  void failed(long nowNanos, Attempt attempt) {
    ended(nowNanos, attempt);
    failures++;
  }

  private void ended(long nowNanos, Attempt attempt) {
    endedNanos = nowNanos;
    basePauseNanos = Math.max(PAUSE_ELECTIONS * electionNanos, PAUSE_DURATIONS * (nowNanos - attempt.begunNanos()));
  }

  /// The time from the end of the last attempt to the next attempt for `reason`.
  ///
  /// During an alarm, only a failure causes a pause. Clients cannot write then, and each attempt needs a compaction.
  long pauseNanos(Reason reason) {
    if (reason == Reason.ALARM && failures == 0) {
      return 0;
    }
    int doublings = failures + (reason == Reason.ALARM ? 0 : useless.getOrDefault(reason, 0));
    return Math.max(basePauseNanos, (PAUSE_ELECTIONS * electionNanos) << Math.min(doublings, DOUBLINGS_MAX));
  }
}
