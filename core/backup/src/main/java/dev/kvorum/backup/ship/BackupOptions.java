package dev.kvorum.backup.ship;

import java.util.concurrent.TimeUnit;

/// The schedule and the limits of a continuous backup.
///
/// @param intervalNanos between two log segments
/// @param idleNanos between two segments while nothing is written, and between two checks of the store's content
/// @param retentionNanos every moment that is at most this old stays restorable
/// @param retentionCount so many snapshots stay, with the log after them, whatever their age
/// @param bufferBytesMax of the entries that wait in memory for the store. Less where memory is scarce
public record BackupOptions(
    long intervalNanos, long idleNanos, long snapshotNanos, long retentionNanos, int retentionCount,
    long bufferBytesMax) {
  public static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);
}
