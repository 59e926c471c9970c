package dev.kvorum.state.keys;

import dev.kvorum.env.Bytes;
import java.util.ArrayList;
import java.util.List;

/// One revision of a key, as the index knows it.
public record KeyChange(long revision, boolean isDeletion, int valueBytes) {
  /// The changes of `key` up to `revision` that have not been compacted, the newest first. Of several changes in one
  /// transaction, only the last is listed.
  public static List<KeyChange> list(KvView view, Bytes key, long revision, int limit) {
    KeyEntry entry = view.state().index().find(key.array());
    List<KeyChange> changes = new ArrayList<>();
    if (entry != null) {
      int first = entry.firstKept(view.compactRevision());
      int at = entry.lastAtOrBelow(Math.min(revision, view.currentRevision()));
      while (at >= first && changes.size() < limit) {
        changes.add(new KeyChange(entry.mainAt(at), entry.isTombstone(at), entry.valueBytesAt(at)));
        at = entry.lastAtOrBelow(entry.mainAt(at) - 1);
      }
    }
    return changes;
  }
}
