package dev.kvorum.backup.restore;

import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.ObjectName;
import java.io.IOException;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/// Where a history ends. The cost of finding that does not depend on the length of the log.
///
/// @param last the tail, or a snapshot that is ahead of it
/// @param tail the last segment; null if the log has vanished
public record HistoryEnd(History history, ObjectName last, @Nullable ObjectName tail, boolean hasSnapshot) {
  /// @return null if the history has no object
  public static @Nullable HistoryEnd read(History history) throws IOException {
    ObjectName tail = history.tail();
    NavigableSet<ObjectName> snapshots = history.snapshots().navigableKeySet();
    boolean isSnapshotLast = !snapshots.isEmpty() && (tail == null || snapshots.last().index() > tail.index());
    ObjectName last = isSnapshotLast ? snapshots.last() : tail;
    return last == null ? null : new HistoryEnd(history, last, tail, !snapshots.isEmpty());
  }

  /// Differs between histories, and changes with each new segment.
  public long id() {
    return (long) history.id() << Integer.SIZE | Integer.toUnsignedLong((tail == null ? last : tail).id());
  }

  /// Whether `endId` is the [#id] of an end that `history` has had.
  public static boolean isEndOf(long endId, History history) {
    return (int) (endId >> Integer.SIZE) == history.id();
  }

  public long revision() {
    return last.end().revision();
  }

  /// Whether a key was ever written in a cluster with this revision.
  public static boolean hasKeys(long revision) {
    return revision > 1;
  }
}
