package dev.kvorum.member.config;

import java.util.concurrent.TimeUnit;

/// When history is compacted, and at which pace.
///
/// @param batchRevisions examined in one step, during which db writes wait
/// @param pauseNanos between two steps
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
