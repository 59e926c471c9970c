package dev.kvorum.healing.space;

/// Decides whether the leader compacts during `NOSPACE`.
///
/// A compaction cannot be undone, and a defragmentation may follow it. So it must free the missing space at once, or
/// else remove nearly all history. Clients cannot add history during the alarm, which bounds the number of compactions.
final class CompactionRules {
  enum Decision {
    COMPACT,
    /// All members have room, and little history is old.
    NOT_NEEDED,
    /// A later compaction can make room.
    TOO_YOUNG,
    /// No compaction can make room.
    TOO_LITTLE_HISTORY
  }

  /// The bytes of history are estimates. Partly filled pages can make the real gain about twice as large.
  ///
  /// @param liveBytes of the member with the least room
  /// @param quotaBytes of that member, positive
  /// @param oldBytes of the history that is old enough to be compacted
  /// @param historyBytes of all history
  record Facts(long liveBytes, long quotaBytes, long oldBytes, long historyBytes) {}

  private CompactionRules() {}

  static Decision decide(Facts facts) {
    long missingBytes = AlarmPolicy.missingBytes(facts.liveBytes(), facts.quotaBytes());
    if (missingBytes <= 0) {
      // A large request can raise the alarm although there is room for small ones.
      return facts.oldBytes() > facts.quotaBytes() / 10 ? Decision.COMPACT : Decision.NOT_NEEDED;
    }
    long neededBytes = Math.max(missingBytes, facts.quotaBytes() / 100);
    if (facts.historyBytes() * 2 < neededBytes) {
      return Decision.TOO_LITTLE_HISTORY;
    }
    boolean isNearlyAllOld = facts.oldBytes() * 10 >= facts.historyBytes() * 9;
    return facts.oldBytes() >= neededBytes || isNearlyAllOld ? Decision.COMPACT : Decision.TOO_YOUNG;
  }
}
