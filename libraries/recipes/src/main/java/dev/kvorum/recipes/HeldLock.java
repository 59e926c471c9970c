package dev.kvorum.recipes;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Condition;
import dev.kvorum.client.Lock;
import java.util.concurrent.CompletableFuture;

/// A lock, a permit or a leadership that is held until [#close], unless it is lost before. Any thread may use it.
///
/// It is lost when its lease cannot be renewed in time or is revoked, when its key is deleted, and when the client is
/// closed. A holder that is paused or cut off learns of that too late. So protect each write with [#guard] or
/// [#fencingToken].
public final class HeldLock implements AutoCloseable {
  private final Lock lock;
  private final OwnedLease lease;
  private volatile boolean isClosed;

  HeldLock(Lock lock, OwnedLease lease, RecipeLog log) {
    this.lock = lock;
    this.lease = lease;
    lock.lost().thenRun(() -> releaseIfLost(log));
  }

  /// A lease can survive an outage in which the holder was told of a loss. Its key must not block the others then.
  private void releaseIfLost(RecipeLog log) {
    if (!isClosed) {
      lease.end();
      log.warn("lost by the holder with the fencing token " + fencingToken());
    }
  }

  /// The condition for a write to etcd: `Txn.when(held.guard()).then(write)`. The cluster evaluates it, so the
  /// transaction fails once the lock has passed on, however late it arrives.
  public Condition guard() {
    return lock.isMine();
  }

  /// The number for a write to another system, which must refuse a number below the highest that it has seen. A later
  /// request for the lock has a higher number. Across a restore, that is true only with `--bump-revision`.
  public long fencingToken() {
    return lock.revision();
  }

  /// Whether it is held, as far as this process can know. Once false, it stays false.
  public boolean isHeld() {
    return lock.isHeld();
  }

  /// Done when [#isHeld] becomes false, also by [#close]. Its callbacks may block. If the lease cannot be renewed, this
  /// happens before the cluster passes the lock on, unless this process is paused. Call it once: each call keeps a new
  /// future.
  public CompletableFuture<Void> lost() {
    return lock.lost();
  }

  /// The holder's key in etcd.
  public Bytes key() {
    return lock.key();
  }

  /// Releases it. In an outage, this returns after two seconds, and the release continues in the background.
  @Override
  public void close() {
    isClosed = true;
    lease.close();
  }
}
