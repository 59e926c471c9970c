package dev.kvorum.ctl;

import dev.kvorum.client.KeyValue;

/// One item in the history of a key range.
sealed interface HistoryEntry {
  /// @param keyValue of a deletion, only the key and the revision
  /// @param timeMillis 0 if it is unknown
  record Change(boolean isDeletion, KeyValue keyValue, long timeMillis) implements HistoryEntry {
    long revision() {
      return keyValue.modRevision();
    }
  }

  /// Revisions whose changes are not available. Both ends are included.
  record Gap(long from, long to, String reason) implements HistoryEntry {}
}
