package dev.kvorum.state.backend;

/// Tells which revisions survive a compaction. It queries the key index, to avoid a set as large as the store.
@FunctionalInterface
public interface KeepCheck {
  /// @param record the stored `mvccpb.KeyValue`, which names the key the revision belongs to
  /// @param length of the record, which can be shorter than its array
  boolean isKept(byte[] record, int length, long main, int sub);

  /// Whether any revision is kept at all. It can walk the whole index.
  default boolean keepsAnything() {
    return true;
  }
}
