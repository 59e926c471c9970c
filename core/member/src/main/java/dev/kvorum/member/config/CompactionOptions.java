package dev.kvorum.member.config;

import java.util.concurrent.TimeUnit;

/// When history is compacted, and at which pace.
///
/// @param atQuotaNanos the history that a compaction during `NOSPACE` keeps; 0 without `--compact-at-quota`
/// @param batchRevisions examined in one step, during which db writes wait
/// @param pauseNanos the least between two steps
public record CompactionOptions(AutoCompaction auto, long atQuotaNanos, int batchRevisions, long pauseNanos) {
  /// As much history as Kubernetes' own compaction keeps.
  public static final long AT_QUOTA_NANOS = TimeUnit.MINUTES.toNanos(5);

  /// The batch is ten times etcd's, because it holds up no request here.
  public static final CompactionOptions DEFAULT =
      new CompactionOptions(new AutoCompaction.Off(), 0, 10_000, 0);

  public boolean compactsAtQuota() {
    return atQuotaNanos > 0;
  }

  public CompactionOptions withAuto(AutoCompaction value) {
    return new CompactionOptions(value, atQuotaNanos, batchRevisions, pauseNanos);
  }

  public CompactionOptions withAtQuotaNanos(long value) {
    return new CompactionOptions(auto, value, batchRevisions, pauseNanos);
  }

  public CompactionOptions withBatchRevisions(int value) {
    return new CompactionOptions(auto, atQuotaNanos, value, pauseNanos);
  }

  public CompactionOptions withPauseNanos(long value) {
    return new CompactionOptions(auto, atQuotaNanos, batchRevisions, value);
  }
}
