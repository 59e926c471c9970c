package dev.kvorum.recipes;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.LockRequest;
import java.time.Duration;

/// A lock for many readers or one writer: while the [HeldLock#guard] of a writer is true, no other guard is. Requests
/// are granted in order, so neither side starves. It does not stop a holder that has lost the lock unnoticed, and a
/// holder cannot upgrade or downgrade: its second request would wait for its first.
///
/// It works together with `RWMutex` of Go's `experimental/recipes`. Do not use its name for a [Mutex], too.
public final class ReadWriteMutex {
  private final DistributedLock readLock;
  private final DistributedLock writeLock;

  /// With a TTL of ten seconds.
  public ReadWriteMutex(Etcd etcd, String name) {
    this(etcd, name, OwnedLease.DEFAULT_TTL);
  }

  /// @param ttl how long the lock outlives a dead holder, in whole seconds
  public ReadWriteMutex(Etcd etcd, String name, Duration ttl) {
    this.readLock = new DistributedLock(etcd, new RecipeLog("read lock", name), LockRequest.read(name), ttl);
    this.writeLock = new DistributedLock(etcd, new RecipeLog("write lock", name), LockRequest.write(name), ttl);
  }

  public DistributedLock readLock() {
    return readLock;
  }

  public DistributedLock writeLock() {
    return writeLock;
  }
}
