package dev.kvorum.backup.format;

import java.time.Instant;

/// A point in a cluster's log.
///
/// @param requestId of the entry at `index`. It tells apart clusters that have the same ID. 0 if it is unknown
/// @param revision after that entry
/// @param timeMillis a time at which that entry was the last request that the writer had applied
public record Position(long index, long requestId, long revision, long timeMillis) {
  public Position at(long millis) {
    return new Position(index, requestId, revision, millis);
  }

  /// Whether both can be the same point of the same log.
  public boolean matches(Position other) {
    return index == other.index
        && (requestId == other.requestId || requestId == 0 || other.requestId == 0)
        && (revision == other.revision || revision == LogRecord.UNKNOWN || other.revision == LogRecord.UNKNOWN);
  }

  /// In RFC 3339.
  public String time() {
    return Instant.ofEpochMilli(timeMillis).toString();
  }

  @Override
  public String toString() {
    return "revision " + revision + " at " + time();
  }
}
