package dev.kvorum.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The futures that [Lock#lost] has returned for one lock. Each caller has its own, and a callback that blocks delays
/// no other future.
///
/// All futures are kept until the loss. A weak reference would not do: a caller may add a callback at any time and then
/// drop the future, and [CompletableFuture#anyOf] does that without calling any method of it.
final class LostFutures {
  private static final long HELPER_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long SPIN_NANOS = 100_000;

  private final Scheduler scheduler;

  // guarded by this

  private final List<CompletableFuture<Void>> futures = new ArrayList<>();
  private boolean isLost;
  /// After the loss, the number of futures that no thread has taken yet.
  private int remaining;

  LostFutures(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /// A new future. After [#completeAll], it is done.
  CompletableFuture<Void> add() {
    CompletableFuture<Void> future = Threads.future(scheduler::run);
    synchronized (this) {
      if (!isLost) {
        futures.add(future);
        return future;
      }
    }
    future.complete(null);
    return future;
  }

  /// Does not block, and runs no callback. Call it only once.
  synchronized void completeAll() {
    isLost = true;
    remaining = futures.size();
    if (remaining > 0) {
      scheduler.run(this::completeRemaining);
    }
  }

  /// Only a future with callbacks gets a task of its own. If a callback is added just after that check and blocks this
  /// thread, the next run of this method takes over.
  private void completeRemaining() {
    if (hasRemaining()) {
      scheduler.after(HELPER_DELAY_NANOS, this::completeRemaining);
    }
    for (CompletableFuture<Void> next = takeNewest(); next != null; next = takeNewest()) {
      CompletableFuture<Void> future = next;
      if (future.getNumberOfDependents() == 0) {
        future.complete(null);
      } else {
        scheduler.run(() -> future.complete(null));
      }
    }
  }

  private synchronized boolean hasRemaining() {
    return remaining > 0;
  }

  private synchronized @Nullable CompletableFuture<Void> takeNewest() {
    return remaining == 0 ? null : futures.get(--remaining);
  }

  /// Requires [#completeAll]. Returns when all futures are done; their callbacks may still run.
  void awaitDone() {
    List<CompletableFuture<Void>> completing;
    synchronized (this) {
      completing = List.copyOf(futures);
    }
    for (CompletableFuture<Void> future : completing) {
      while (!future.isDone()) { // join() could run the future's callbacks on this thread
        LockSupport.parkNanos(SPIN_NANOS);
      }
    }
  }
}
