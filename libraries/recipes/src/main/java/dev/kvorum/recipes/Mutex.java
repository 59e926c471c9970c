package dev.kvorum.recipes;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.LockRequest;
import java.time.Duration;

/// A lock with one holder at a time: at each revision, the [HeldLock#guard] of at most one holder is true. It does not
/// guarantee that only one process *believes* that it holds the lock, so a write without the guard or the fencing token
/// can come too late.
///
/// ```java
/// try (HeldLock held = new Mutex(etcd, "locks/report").acquire()) {
///   etcd.keys().run(Txn.when(held.guard()).then(Put.of("report", text)));
/// }
/// ```
///
/// It excludes the holders of Go's `concurrency.Mutex` and of `etcdctl lock`. A release wakes one waiter.
public final class Mutex extends DistributedLock {
  /// With a TTL of ten seconds.
  public Mutex(Etcd etcd, String name) {
    this(etcd, name, OwnedLease.DEFAULT_TTL);
  }

  /// @param ttl how long the lock outlives a dead holder, in whole seconds
  public Mutex(Etcd etcd, String name, Duration ttl) {
    super(etcd, new RecipeLog("mutex", name), LockRequest.exclusive(name), ttl);
  }
}
