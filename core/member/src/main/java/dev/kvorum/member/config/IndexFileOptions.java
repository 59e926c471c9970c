package dev.kvorum.member.config;

import java.util.concurrent.TimeUnit;

/// When and how the index file is written. The simulator uses small values, so that a few keys get a file.
///
/// @param changesMin changes of keys since the last file, below which no new file is written
/// @param pauseNanos the shortest time between two files
/// @param stepBytes written and synced at a time
/// @param readBytesMax what a start should have to read of the db. A larger db has a journal of its checksums, and
///     growth by this much is a reason for a new file
public record IndexFileOptions(long changesMin, long pauseNanos, int stepBytes, long readBytesMax) {
  private static final long READ_BYTES_MAX = 256 << 20;

  public static final IndexFileOptions DEFAULT = new IndexFileOptions(100_000, TimeUnit.MINUTES.toNanos(1), 1 << 20);

  public IndexFileOptions(long changesMin, long pauseNanos, int stepBytes) {
    this(changesMin, pauseNanos, stepBytes, READ_BYTES_MAX);
  }
}
