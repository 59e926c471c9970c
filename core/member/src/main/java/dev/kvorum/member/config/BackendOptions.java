package dev.kvorum.member.config;

import java.util.concurrent.TimeUnit;

/// The size limit and commit frequency of the db file.
///
/// @param quotaBytes positive, or negative for no limit
/// @param commitNanos between two commits
/// @param commitOperations this many pending operations cause an earlier commit
/// @param defragmentFreeBytes defragment at the start if this much space is free; 0 for never
public record BackendOptions(
    long quotaBytes, long commitNanos, int commitOperations, long defragmentFreeBytes, IndexFileOptions indexFile) {
  public static final BackendOptions DEFAULT =
      new BackendOptions(2L << 30, TimeUnit.MILLISECONDS.toNanos(100), 10_000, 0, IndexFileOptions.DEFAULT);

  public BackendOptions withQuotaBytes(long value) {
    return new BackendOptions(value, commitNanos, commitOperations, defragmentFreeBytes, indexFile);
  }

  public BackendOptions withCommitNanos(long value) {
    return new BackendOptions(quotaBytes, value, commitOperations, defragmentFreeBytes, indexFile);
  }

  public BackendOptions withCommitOperations(int value) {
    return new BackendOptions(quotaBytes, commitNanos, value, defragmentFreeBytes, indexFile);
  }

  public BackendOptions withDefragmentFreeBytes(long value) {
    return new BackendOptions(quotaBytes, commitNanos, commitOperations, value, indexFile);
  }

  public BackendOptions withIndexFile(IndexFileOptions value) {
    return new BackendOptions(quotaBytes, commitNanos, commitOperations, defragmentFreeBytes, value);
  }
}
