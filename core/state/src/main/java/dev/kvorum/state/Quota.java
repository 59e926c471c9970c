package dev.kvorum.state;

import dev.kvorum.state.backend.BackendSize;
import dev.kvorum.state.request.Request;

/// How much the db may hold before requests that add to it are refused. Free pages do not count: what is deleted and
/// compacted makes room, without a defragmentation. etcd counts the whole file.
///
/// @param bytesMax 0 or negative for no limit
public record Quota(long bytesMax) {
  public static final long DEFAULT_BYTES = 2L << 30;

  /// @param bytes as `--quota-backend-bytes` has it: 0 means 2 GiB, a negative number no limit
  public static Quota ofFlag(long bytes) {
    return new Quota(bytes == 0 ? DEFAULT_BYTES : Math.max(bytes, 0));
  }

  /// Whether `request` fits. What costs nothing always does.
  ///
  /// @param size as of the last commit
  public boolean admits(Request request, BackendSize size) {
    if (bytesMax <= 0) {
      return true;
    }
    long cost = RequestCost.of(request);
    return cost == 0 || size.liveBytes() + cost < bytesMax;
  }
}
