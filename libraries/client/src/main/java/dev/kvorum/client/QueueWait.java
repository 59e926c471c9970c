package dev.kvorum.client;

import dev.kvorum.api.GrpcCode;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The wait until a key is the first of its [LockQueue] while its lease is not in doubt.
///
/// A waiter watches only the key before its own. Otherwise all waiters would read the queue at each release.
final class QueueWait {
  /// The longest time between two reads of the queue. A watch can be silent, on a frozen member or after a restore.
  private static final long READ_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long READ_TIMEOUT_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

  private final Keys keys;
  private final Watches watches;
  private final Lease lease;
  private final LockQueue queue;
  private final long createRevision;
  private final long deadlineNanos;
  /// Has a permit when the queue or the lease may have changed.
  private final Semaphore changes = new Semaphore(0);
  private @Nullable Bytes checkedKey;

  /// @param createRevision of the lease's key in the queue
  QueueWait(Keys keys, Watches watches, Lease lease, LockQueue queue, long createRevision, Duration patience) {
    this.keys = keys;
    this.watches = watches;
    this.lease = lease;
    this.queue = queue;
    this.createRevision = createRevision;
    this.deadlineNanos = System.nanoTime() + Math.max(0, TimeUnit.NANOSECONDS.convert(patience));
  }

  /// @return null if the time is over
  /// @throws LeaseLostException if the lease has ended or its key was deleted
  @Nullable Ownership await() throws InterruptedException {
    Runnable leaseObserver = changes::release;
    lease.observe(leaseObserver);
    try {
      for (TxnResult view = read(keys); view != null; view = awaitChange(view) ? readAgain() : null) {
        if (view.got(1).first().map(KeyValue::createRevision).orElse(0L) != createRevision) {
          throw new LeaseLostException(lease.id());
        }
        if (view.got(0).keyValues().isEmpty()) {
          Ownership ownership = new Ownership(keys, watches, lease, queue, createRevision);
          if (ownership.begin(view.revision())) {
            return ownership;
          }
        }
      }
      return null;
    } finally {
      lease.stopObserving(leaseObserver);
    }
  }

  /// Reads the predecessor and the own key.
  private TxnResult read(Keys through) {
    requireLease();
    return through.run(Txn.of(queue.before(createRevision), Get.of(KeyRange.of(queue.keyOf(lease.id())))));
  }

  /// Like [#read], but a waiter keeps its place through an outage. @return null if the time is over
  private @Nullable TxnResult readAgain() throws InterruptedException {
    do {
      changes.drainPermits();
      long timeoutNanos = Math.min(keys.patience().toNanos(), Math.max(READ_TIMEOUT_NANOS_MIN, leftNanos()));
      try {
        return read(keys.within(Duration.ofNanos(timeoutNanos)));
      } catch (NotDoneException e) {
        if (e.code() != GrpcCode.UNAVAILABLE && e.code() != GrpcCode.DEADLINE_EXCEEDED) {
          throw e;
        }
      }
      changes.tryAcquire(Math.min(leftNanos(), Backoff.nanos(1)), TimeUnit.NANOSECONDS);
    } while (leftNanos() > 0);
    return null;
  }

  /// Waits until the queue is worth reading again. @return false if the time is over
  private boolean awaitChange(TxnResult view) throws InterruptedException {
    requireLease();
    KeyValue before = view.got(0).first().orElse(null);
    if (before == null) {
      return awaitPermit(); // for the end of the doubt about the lease
    }
    if (checkedKey == null || !before.key().equals(checkedKey)) {
      queue.checkPredecessor(before, lease.id());
      checkedKey = before.key();
    }
    if (leftNanos() <= 0) {
      return false;
    }
    WatchRequest deletion = WatchRequest.of(KeyRange.of(before.key())).onlyDeletes().fromRevision(view.revision() + 1);
    try (Watch watch = watches.start(deletion, changes::release)) {
      boolean isInTime = awaitPermit();
      watch.next(Duration.ZERO); // throws if the server has refused the watch
      return isInTime;
    } catch (CompactedException e) {
      return true;
    }
  }

  private boolean awaitPermit() throws InterruptedException {
    return leftNanos() > 0
        && (changes.tryAcquire(Math.min(leftNanos(), READ_NANOS), TimeUnit.NANOSECONDS) || leftNanos() > 0);
  }

  private void requireLease() {
    if (lease.hold() == Lease.Hold.LOST) {
      throw new LeaseLostException(lease.id());
    }
  }

  private long leftNanos() {
    return deadlineNanos - System.nanoTime();
  }
}
