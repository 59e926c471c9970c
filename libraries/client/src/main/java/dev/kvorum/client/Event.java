package dev.kvorum.client;

import org.jspecify.annotations.Nullable;

/// One key that was written or deleted.
///
/// @param keyValue as it is since; of a deleted key, key and revision alone
/// @param previous as it was before, if asked for and still known
public record Event(Kind kind, KeyValue keyValue, @Nullable KeyValue previous) {
  /// What was done to it.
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
