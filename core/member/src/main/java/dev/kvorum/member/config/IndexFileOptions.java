package dev.kvorum.member.config;

import java.util.concurrent.TimeUnit;

/// When and how the index file is written. The simulator uses small values, so that a few keys get a file.
///
/// @param changesMin changes of keys since the last file, below which no new file is written
/// @param pauseNanos the shortest time between two files
/// @param stepBytes written and synced at a time
public record IndexFileOptions(long changesMin, long pauseNanos, int stepBytes) {
  public static final IndexFileOptions DEFAULT = new IndexFileOptions(100_000, TimeUnit.MINUTES.toNanos(1), 1 << 20);
}
