package dev.kvorum.member.config;

import java.util.concurrent.TimeUnit;

/// The size limit and commit frequency of the db file.
///
/// @param quotaBytes positive, or negative for no limit
/// @param commitNanos between two commits
/// @param commitOperations this many pending operations cause an earlier commit
/// @param defragmentFreeBytes defragment at the start if this much space is free; 0 for never
/// @param heapBytesMax a database whose keys and leases need more is not opened
/// @param cacheBytes see [dev.kvorum.bolt.BoltOptions#cacheBytes]
public record BackendOptions(
    long quotaBytes, long commitNanos, int commitOperations, long defragmentFreeBytes, IndexFileOptions indexFile,
    long heapBytesMax, long cacheBytes) {
  public static final BackendOptions DEFAULT =
      new BackendOptions(
          2L << 30, TimeUnit.MILLISECONDS.toNanos(100), 10_000, 0, IndexFileOptions.DEFAULT, Long.MAX_VALUE,
          Long.MAX_VALUE);

  public BackendOptions withQuotaBytes(long value) {
    return new BackendOptions(
        value, commitNanos, commitOperations, defragmentFreeBytes, indexFile, heapBytesMax, cacheBytes);
  }

  public BackendOptions withCommitNanos(long value) {
    return new BackendOptions(
        quotaBytes, value, commitOperations, defragmentFreeBytes, indexFile, heapBytesMax, cacheBytes);
  }

  public BackendOptions withCommitOperations(int value) {
    return new BackendOptions(
        quotaBytes, commitNanos, value, defragmentFreeBytes, indexFile, heapBytesMax, cacheBytes);
  }

  public BackendOptions withDefragmentFreeBytes(long value) {
    return new BackendOptions(
        quotaBytes, commitNanos, commitOperations, value, indexFile, heapBytesMax, cacheBytes);
  }

  public BackendOptions withIndexFile(IndexFileOptions value) {
    return new BackendOptions(
        quotaBytes, commitNanos, commitOperations, defragmentFreeBytes, value, heapBytesMax, cacheBytes);
  }

  public BackendOptions withHeapBytesMax(long value) {
    return new BackendOptions(
        quotaBytes, commitNanos, commitOperations, defragmentFreeBytes, indexFile, value, cacheBytes);
  }

  public BackendOptions withCacheBytes(long value) {
    return new BackendOptions(
        quotaBytes, commitNanos, commitOperations, defragmentFreeBytes, indexFile, heapBytesMax, value);
  }
}
