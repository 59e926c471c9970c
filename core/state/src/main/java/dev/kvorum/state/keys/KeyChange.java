package dev.kvorum.state.keys;

import dev.kvorum.env.Bytes;
import java.util.ArrayList;
import java.util.List;

/// One revision of a key, as the index knows it.
///
/// @param previousBytes the length of the value before; 0 if there was none, or if it is compacted
public record KeyChange(long revision, boolean isCreation, boolean isDeletion, int valueBytes, int previousBytes) {
  /// The changes of `key` up to `revision` that have not been compacted, the newest first. Of several changes in one
  /// transaction, only the last is listed.
  public static List<KeyChange> list(KvView view, Bytes key, long revision, int limit) {
    KeyEntry entry = view.state().index().find(key.array());
    return entry == null ? List.of() : list(view, entry, 0, revision, limit);
  }

  static List<KeyChange> list(KvView view, KeyEntry entry, long after, long revision, int limit) {
    List<KeyChange> changes = new ArrayList<>();
    int first = entry.firstKept(view.compactRevision());
    int at = entry.lastAtOrBelow(Math.min(revision, view.currentRevision()));
    while (at >= first && changes.size() < limit && entry.mainAt(at) > after) {
      long main = entry.mainAt(at);
      int previous = entry.lastAtOrBelow(main - 1);
      boolean isDeletion = entry.isTombstone(at);
      boolean isCreation = !isDeletion && (previous < 0 ? entry.createdAt(at) == main : entry.isTombstone(previous));
      int previousBytes = previous < first ? 0 : entry.valueBytesAt(previous);
      changes.add(new KeyChange(main, isCreation, isDeletion, entry.valueBytesAt(at), previousBytes));
      at = previous;
    }
    return changes;
  }
}
