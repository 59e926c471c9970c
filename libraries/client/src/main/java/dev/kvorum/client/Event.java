package dev.kvorum.client;

import org.jspecify.annotations.Nullable;

/// One key that was written or deleted.
///
/// @param keyValue the key and value after the change; for a deletion, only the key and the mod revision are set
/// @param previous the key and value before the change, if requested with [WatchRequest#withPrevious]; null if the key
///     is new or its previous revision was compacted
public record Event(Kind kind, KeyValue keyValue, @Nullable KeyValue previous) {
  /// Whether the key was written or deleted.
  public enum Kind {
    PUT,
    DELETE
  }

  public Bytes key() {
    return keyValue.key();
  }

  /// Whether the key is new.
  public boolean isCreation() {
    return kind == Kind.PUT && keyValue.version() == 1;
  }

  /// What it roughly takes in memory.
  long sizeBytes() {
    return 200L + sizeBytes(keyValue) + (previous == null ? 0 : sizeBytes(previous));
  }

  private static long sizeBytes(KeyValue some) {
    return some.key().size() + (long) some.value().size();
  }
}
