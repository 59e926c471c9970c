package dev.kvorum.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Whether a key of a queue is still a holder's. Once lost, ownership does not return.
///
/// Three sources report a loss:
///
/// - The lease, when it is in doubt or has ended.
/// - A watch on the key, when the key is deleted.
/// - A linearizable read of the queue, periodically and whenever the watch resumes or ends. A restore removes the
///   key, or brings back an older key, without any event. A watch on a frozen member is silent, too.
final class Ownership {
  private static final long CHECK_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  private final Keys keys;
  private final Watches watches;
  private final Lease lease;
  private final LockQueue queue;
  private final Bytes key;
  private final long createRevision;
  private final Runnable leaseObserver = this::lose;
  private final LostFutures futures;

  // all that follows is guarded by this, which is never held while the lease or the watches are called

  private @Nullable Watch watch;
  private volatile boolean isLost;

  Ownership(Keys keys, Watches watches, Lease lease, LockQueue queue, long createRevision) {
    this.keys = keys.within(watches.timeout()); // a short limit for taking the lock must not fail its checks
    this.watches = watches;
    this.lease = lease;
    this.queue = queue;
    this.key = queue.keyOf(lease.id());
    this.createRevision = createRevision;
    this.futures = new LostFutures(keys.scheduler());
  }

  /// @param revision at which the key was a holder's
  /// @return false if the lease is not [Lease.Hold#SURE]
  boolean begin(long revision) {
    if (!lease.observeIfSure(leaseObserver)) {
      return false;
    }
    watchFrom(revision + 1);
    scheduleCheck();
    return true;
  }

  private void watchFrom(long revision) {
    WatchRequest deletion = WatchRequest.of(KeyRange.of(key)).onlyDeletes().fromRevision(revision);
    Watch started =
        watches.start(keys.namespace(), deletion, () -> keys.scheduler().runNonBlocking(this::watchChanged));
    synchronized (this) {
      watch = started;
    }
    if (isLost) {
      started.close();
    } else if (started.hasChanges() || watches.isClosed()) {
      lose(); // the listener may have run before the field was set
    }
  }

  private synchronized @Nullable Watch watch() {
    return watch;
  }

  private void watchChanged() {
    Watch current = watch();
    if (isLost || current == null) {
      return;
    }
    if (current.hasChanges() || watches.isClosed()) {
      lose();
    } else {
      check();
    }
  }

  private void scheduleCheck() {
    lease.later(
        Duration.ofNanos(Math.min(CHECK_NANOS_MAX, lease.ttl().toNanos() / 3)),
        () -> {
          if (!isLost) {
            check().whenComplete(this::checked);
          }
        });
  }

  /// @param position null if the read has failed
  private void checked(LockQueue.@Nullable Position position, @Nullable Throwable failure) {
    Watch current = watch();
    if (position != null && !isLost && current != null && current.hasEnded() && !current.hasChanges()) {
      watchFrom(position.revision() + 1);
    }
    scheduleCheck();
  }

  private CompletableFuture<LockQueue.Position> check() {
    return keys.ask(queue.read(lease.id(), createRevision))
        .thenApply(
            result -> {
              LockQueue.Position position = queue.position(result, createRevision);
              if (!position.isHolder()) {
                lose();
                // If a restore has brought back an older key, the own key is still there, and conditions on it hold.
                keys.ask(Txn.when(Condition.createdAt(key, createRevision)).then(Delete.of(KeyRange.of(key))));
              }
              return position;
            });
  }

  boolean isHeld() {
    return lease.hold() == Lease.Hold.SURE && !isLost;
  }

  CompletableFuture<Void> lost() {
    if (!isHeld()) {
      lose(); // waits for a loss that another thread is reporting, so that the new future is done
    }
    return futures.add();
  }

  /// Does not block, and runs no code of the application.
  private synchronized void lose() {
    if (isLost) {
      return;
    }
    isLost = true;
    futures.completeAll();
    keys.scheduler().runNonBlocking(this::stopObserving);
  }

  private void stopObserving() {
    lease.stopObserving(leaseObserver);
    Watch current = watch();
    if (current != null) {
      current.close();
    }
  }

  /// Gives ownership up. When this returns, all futures of [#lost] are done; their callbacks may still run.
  void end() {
    lose();
    futures.awaitDone();
  }
}
