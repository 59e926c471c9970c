package dev.kvorum.backup.ship;

import dev.kvorum.backup.format.ObjectName;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Decides which objects have expired. What remains always begins with a snapshot. [Cleanup] deletes the rest.
final class Retention {
  private Retention() {}

  /// @param snapshots oldest first
  /// @return the snapshot before which everything has expired, or null if no snapshot has expired
  static @Nullable ObjectName oldestKept(List<ObjectName> snapshots, BackupOptions options, long nowMillis) {
    int latest = snapshots.size() - options.retentionCount();
    if (latest <= 0 || options.retentionNanos() == 0) {
      return latest <= 0 ? null : snapshots.get(latest);
    }
    // A clock that has jumped forward, or a long standstill, counts only when two snapshots have confirmed it.
    long confirmedMillis =
        snapshots.get(snapshots.size() - 2).end().timeMillis()
            + 2 * TimeUnit.NANOSECONDS.toMillis(options.snapshotNanos());
    long limitMillis = Math.min(nowMillis, confirmedMillis) - TimeUnit.NANOSECONDS.toMillis(options.retentionNanos());
    int kept = 0;
    while (kept < latest && timeOf(snapshots, kept + 1, nowMillis) <= limitMillis) {
      kept++;
    }
    return kept == 0 ? null : snapshots.get(kept);
  }

  /// A snapshot that is dated in the future is at least as old as the next one with a possible date.
  private static long timeOf(List<ObjectName> snapshots, int at, long nowMillis) {
    return snapshots.subList(at, snapshots.size()).stream()
        .mapToLong(snapshot -> snapshot.end().timeMillis())
        .filter(millis -> millis <= nowMillis)
        .findFirst()
        .orElse(nowMillis);
  }

  /// Whether no restore from the snapshot `kept`, or from a later one, needs the segment.
  static boolean hasExpired(ObjectName segment, ObjectName kept) {
    return segment.sequence() < kept.sequence() && segment.index() <= kept.index();
  }

  /// The snapshot that has to be read back before anything older is deleted.
  ///
  /// @param snapshots those in the store, oldest first
  /// @param kept see [#oldestKept]
  /// @param unreadable snapshots that have failed this check, and so replace nothing
  /// @return null if nothing may be deleted
  static @Nullable ObjectName replacement(List<ObjectName> snapshots, ObjectName kept, Set<ObjectName> unreadable) {
    for (int at = snapshots.indexOf(kept); at > 0; at--) {
      if (!unreadable.contains(snapshots.get(at))) {
        return snapshots.get(at);
      }
    }
    return null;
  }
}
