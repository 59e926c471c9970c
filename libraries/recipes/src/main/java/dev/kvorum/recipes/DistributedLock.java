package dev.kvorum.recipes;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Lease;
import dev.kvorum.client.Lock;
import dev.kvorum.client.LockRequest;
import dev.kvorum.client.rpc.Deadline;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/// A lock that is granted in the order of the requests, from whichever thread or process they come. It is not
/// reentrant: a second request of the same thread waits like any other.
///
/// Each request has its own lease. If its process dies, the request ends after the TTL. The lock owns all keys that
/// begin with its name and a slash, so store no data there, and do not use both `a` and `a/b` as names.
public sealed class DistributedLock permits Mutex, CountingSemaphore {
  private final Etcd etcd;
  private final RecipeLog log;
  private final LockRequest request;
  private final Duration ttl;

  DistributedLock(Etcd etcd, RecipeLog log, LockRequest request, Duration ttl) {
    Names.require(log.name(), "the name of the " + log.kind());
    this.etcd = Objects.requireNonNull(etcd, "etcd");
    this.log = log;
    this.request = request;
    this.ttl = OwnedLease.requireTtl(ttl);
  }

  /// Waits until the lock is held, also through outages. A waiter that loses its lease queues again at the end.
  ///
  /// @throws dev.kvorum.client.ForeignKeyException if an ordinary key blocks the lock
  /// @throws dev.kvorum.client.RequestException if the cluster refuses, for example for missing rights
  /// @throws IllegalStateException if the client is closed, also during the wait
  public final HeldLock acquire() throws InterruptedException {
    return tryAcquire(Retry.FOREVER).orElseThrow();
  }

  /// Like [#acquire], but gives up after `timeout`. With zero, it takes the lock only if the lock is free. In an
  /// outage, it can take some seconds longer.
  ///
  /// @throws dev.kvorum.client.RequestException also if an outage has kept the request out of the queue
  public final Optional<HeldLock> tryAcquire(Duration timeout) throws InterruptedException {
    return Retry.until(timeout, etcd, log, (limited, deadline) -> attempt(limited, deadline, lease -> {}));
  }

  /// Queues once, with one lease, which `onLease` receives first.
  final Optional<HeldLock> attempt(Etcd client, Deadline deadline, Consumer<Lease> onLease)
      throws InterruptedException {
    OwnedLease lease = new OwnedLease(client, ttl);
    Optional<Lock> lock = Optional.empty();
    try {
      onLease.accept(lease.lease());
      lock = client.tryLock(request, lease.lease(), Duration.ofNanos(deadline.leftNanos()));
      return lock.map(held -> new HeldLock(held, lease, log));
    } finally {
      if (lock.isEmpty()) {
        lease.close();
      }
    }
  }
}
