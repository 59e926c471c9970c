package dev.kvorum.recipes;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Condition;
import dev.kvorum.client.Lock;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A lock, a permit or a leadership that is held until [#close], unless it is lost before. Any thread may use it.
///
/// It is lost when its lease cannot be renewed in time or is revoked, when its key is deleted, and when the client is
/// closed. A holder that is paused or cut off learns of that too late. So protect each write with [#guard] or
/// [#fencingToken].
public final class HeldLock implements AutoCloseable {
  private final Lock lock;
  private final OwnedLease lease;
  /// Null unless this is the leadership of a [LeaderSelector].
  private volatile @Nullable LeaderTerm term;
  private volatile boolean isReleased;

  HeldLock(Lock lock, OwnedLease lease, RecipeLog log) {
    this.lock = lock;
    this.lease = lease;
    lock.lost().thenRun(() -> expireIfLost(log));
  }

  /// A lease can survive an outage in which the holder was told of a loss. Its key must not block the others for ever
  /// then. It is left to expire and not revoked, because the holder may still be at work.
  private void expireIfLost(RecipeLog log) {
    if (!isReleased) {
      lease.lease().abandon();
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
    LeaderTerm current = term;
    return lock.isHeld() && (current == null || !current.isStopRequested());
  }

  /// Done when [#isHeld] becomes false, also by [#close]. Its callbacks may block. If the lease cannot be renewed, this
  /// happens before the cluster passes the lock on, unless this process is paused. Call it once: each call keeps a new
  /// future.
  public CompletableFuture<Void> lost() {
    CompletableFuture<Void> lost = lock.lost();
    LeaderTerm current = term;
    if (current != null) {
      current.completeAtStop(lost);
    }
    return lost;
  }

  /// The holder's key in etcd.
  public Bytes key() {
    return lock.key();
  }

  /// Releases it. In an outage, this returns after two seconds, and the release continues in the background.
  ///
  /// The leadership of a [LeaderSelector] is released only when its task has ended, or after the TTL. This stops the
  /// task and waits for that, unless the task itself is the caller.
  @Override
  public void close() {
    LeaderTerm current = term;
    if (current == null || current.stopAndWait()) {
      release();
    }
  }

  /// Makes this the leadership of a task. Call it before the application gets this object.
  void bindTo(LeaderTerm next) {
    term = next;
  }

  /// Tells the task to stop, as a loss does. The key stays, and [#guard] still holds.
  void requestStop() {
    Objects.requireNonNull(term).requestStop();
  }

  /// Gives the key up, whether or not a task runs.
  void release() {
    isReleased = true;
    lease.close();
  }
}
