package dev.kvorum.recipes;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.LockRequest;
import java.time.Duration;

/// A lock with a limited number of holders: at each revision, the [HeldLock#guard]s of at most `permits` holders are
/// true. It does not stop a holder that has lost its permit unnoticed. It does not store the limit: if processes use
/// different limits, there are at most as many holders as the highest limit allows.
///
/// Holders at the same time have different fencing tokens, so a token orders the requests, but not the writes.
public final class CountingSemaphore extends DistributedLock {
  /// With a TTL of ten seconds.
  public CountingSemaphore(Etcd etcd, String name, int permits) {
    this(etcd, name, permits, OwnedLease.DEFAULT_TTL);
  }

  /// @param ttl how long a permit outlives a dead holder, in whole seconds
  public CountingSemaphore(Etcd etcd, String name, int permits, Duration ttl) {
    super(etcd, new RecipeLog("semaphore", name), LockRequest.permit(name, permits), ttl);
  }
}
