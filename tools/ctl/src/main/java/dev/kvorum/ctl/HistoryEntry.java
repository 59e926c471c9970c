package dev.kvorum.ctl;

import dev.kvorum.client.KeyValue;
import org.jspecify.annotations.Nullable;

/// One item in the history of a key range.
sealed interface HistoryEntry {
  /// @param keyValue of a deletion, only the key and the revision
  /// @param time null if it is unknown
  record Change(boolean isDeletion, KeyValue keyValue, @Nullable ChangeTime time) implements HistoryEntry {
    long revision() {
      return keyValue.modRevision();
    }
  }

  /// Revisions whose changes are not available. Both ends are included.
  record Gap(long from, long to, String reason) implements HistoryEntry {}
}
