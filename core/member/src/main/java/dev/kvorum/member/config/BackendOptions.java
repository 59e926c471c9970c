package dev.kvorum.member.config;

import java.util.concurrent.TimeUnit;

/// The db file: how large it may grow, and how often it is written.
///
/// @param quotaBytes positive, or negative for no limit
/// @param commitNanos between two commits
/// @param commitOperations bring on a commit sooner
/// @param defragmentFreeBytes free pages of so many bytes at a start are given back before it serves; 0 leaves them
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
