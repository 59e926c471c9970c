package dev.kvorum.member.config;

import java.util.concurrent.TimeUnit;

/// When history is forgotten, and how gently.
///
/// @param batchRevisions looked at in one go, which writes to the db wait for
/// @param pauseNanos between two
public record CompactionOptions(AutoCompaction auto, int batchRevisions, long pauseNanos) {
  /// The batch is ten times etcd's, because it holds up no request here.
  public static final CompactionOptions DEFAULT =
      new CompactionOptions(new AutoCompaction.Off(), 10_000, TimeUnit.MILLISECONDS.toNanos(10));

  public CompactionOptions withAuto(AutoCompaction value) {
    return new CompactionOptions(value, batchRevisions, pauseNanos);
  }

  public CompactionOptions withBatchRevisions(int value) {
    return new CompactionOptions(auto, value, pauseNanos);
  }

  public CompactionOptions withPauseNanos(long value) {
    return new CompactionOptions(auto, batchRevisions, value);
  }
}
