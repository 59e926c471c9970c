package dev.kvorum.client;

import dev.kvorum.client.LockQueue.Position;
import dev.kvorum.client.rpc.Backoff;
import dev.kvorum.client.rpc.Deadline;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The wait until a key is a holder's in its [LockQueue] while its lease is not in doubt.
///
/// A waiter reacts only to its nearest predecessors. Otherwise all waiters would read the queue at each release.
final class QueueWait {
  /// The longest time between two reads of the queue. A watch can be silent, on a frozen member or after a restore.
  private static final Duration READ_INTERVAL = Duration.ofSeconds(10);
  private static final long READ_TIMEOUT_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

  private final Keys keys;
  private final Watches watches;
  private final Lease lease;
  private final LockQueue queue;
  private final long createRevision;
  private final Deadline deadline;
  /// Done when the queue or the lease may have changed.
  private volatile CompletableFuture<Void> changed = new CompletableFuture<>();
  /// The predecessors of the last read.
  private Set<Bytes> predecessors = Set.of();

  /// @param createRevision of the lease's key in the queue
  QueueWait(Keys keys, Watches watches, Lease lease, LockQueue queue, long createRevision, Duration patience) {
    this.keys = keys;
    this.watches = watches;
    this.lease = lease;
    this.queue = queue;
    this.createRevision = createRevision;
    this.deadline = keys.scheduler().deadline(patience);
  }

  /// @return null if the time is over
  /// @throws LeaseLostException if the lease has ended or its key was deleted
  @Nullable Ownership await() throws InterruptedException {
    Runnable leaseObserver = this::signal;
    lease.observe(leaseObserver);
    try {
      for (Position view = read(keys); view != null; view = awaitChange(view) ? readAgain() : null) {
        if (!view.exists()) {
          throw new LeaseLostException(lease.id());
        }
        checkPredecessors(view);
        if (view.isHolder()) {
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

  private void signal() {
    changed.complete(null);
  }

  private Position read(Keys through) {
    requireLease();
    return queue.position(through.run(queue.read(lease.id(), createRevision)), createRevision);
  }

  private void checkPredecessors(Position view) {
    Set<Bytes> checked = predecessors;
    predecessors = new HashSet<>();
    for (KeyValue found : view.predecessors()) {
      predecessors.add(found.key());
      if (!checked.contains(found.key())) {
        queue.checkPredecessor(found, lease.id());
      }
    }
  }

  /// Like [#read], but a waiter keeps its place through an outage. @return null if the time is over
  private @Nullable Position readAgain() throws InterruptedException {
    do {
      changed = new CompletableFuture<>();
      long timeoutNanos = Math.min(keys.patience().toNanos(), Math.max(READ_TIMEOUT_NANOS_MIN, deadline.leftNanos()));
      try {
        return read(keys.within(Duration.ofNanos(timeoutNanos)));
      } catch (NotDoneException e) {
        if (!e.isUnavailable()) {
          throw e;
        }
      }
      awaitSignal(Backoff.nanos(1, keys.scheduler().random()));
    } while (!deadline.hasPassed());
    return null;
  }

  /// Waits until the queue is worth reading again. @return false if the time is over
  private boolean awaitChange(Position view) throws InterruptedException {
    requireLease();
    if (deadline.hasPassed()) {
      return false;
    }
    if (view.isHolder()) {
      return awaitSignal(READ_INTERVAL.toNanos()); // for the end of the doubt about the lease
    }
    KeyRange watched = predecessors.size() == 1 ? KeyRange.of(predecessors.iterator().next()) : queue.range();
    WatchRequest deletions = WatchRequest.of(watched).onlyDeletes().fromRevision(view.revision() + 1);
    Deadline nextRead = keys.scheduler().deadline(READ_INTERVAL);
    try (Watch watch = watches.start(keys.namespace(), deletions, this::signal)) {
      boolean isInTime;
      do {
        isInTime = awaitSignal(nextRead.leftNanos());
        changed = new CompletableFuture<>();
        requireLease();
      } while (hasOnlyOtherDeletions(watch) && isInTime && !nextRead.hasPassed());
      return isInTime;
    } catch (CompactedException e) {
      return true;
    }
  }

  /// Takes the events of `watch`. @return whether there were some, and none of a predecessor
  ///
  /// @throws RequestException if the server has refused the watch
  private boolean hasOnlyOtherDeletions(Watch watch) {
    boolean hasEvents = false;
    for (Changes next = watch.poll(); next != null; next = watch.poll()) {
      for (Event event : next.events()) {
        if (predecessors.contains(event.key())) {
          return false;
        }
        hasEvents = true;
      }
    }
    return hasEvents;
  }

  /// @return false if the time is over, and no signal came before that
  private boolean awaitSignal(long nanosMax) throws InterruptedException {
    if (deadline.hasPassed()) {
      return false;
    }
    keys.scheduler().pause(Math.min(deadline.leftNanos(), nanosMax), changed);
    return changed.isDone() || !deadline.hasPassed();
  }

  private void requireLease() {
    if (lease.hold() == Lease.Hold.LOST) {
      throw new LeaseLostException(lease.id());
    }
  }
}
