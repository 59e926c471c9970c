package dev.kvorum.embed.scheduling;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Knows whether the clients' blocking tasks, such as watch readers and listeners, have work left. A task is *busy*
/// from its submission to its end, except while it waits in [#await] for a future that is not done, and has not been
/// interrupted. Thread-safe.
final class ClientTasks {
  private static final class Task {
    @Nullable Wait wait;
  }

  private record Wait(Thread thread, CompletableFuture<?> future) {
    boolean isOver() {
      return future.isDone() || thread.isInterrupted();
    }

    /// Unlike `get`, this keeps the interrupt status, so that an interrupted task never looks idle.
    void park(long timeoutNanos) {
      // a callback on `future` itself would stay there after a timeout
      CompletableFuture<Void> left = new CompletableFuture<>();
      CompletableFuture.anyOf(future, left).whenComplete((result, failure) -> LockSupport.unpark(thread));
      long startNanos = System.nanoTime();
      for (long waited = 0; waited < timeoutNanos && !isOver(); waited = System.nanoTime() - startNanos) {
        LockSupport.parkNanos(future, timeoutNanos - waited);
      }
      left.complete(null);
    }
  }

  private final Runnable onIdle;
  private final Set<Task> tracked = new LinkedHashSet<>();
  private final Map<Thread, Task> running = new HashMap<>();

  /// @param onIdle runs when a task has ended or has begun to wait
  ClientTasks(Runnable onIdle) {
    this.onIdle = onIdle;
  }

  void execute(Executor threads, Runnable work) {
    Task task = new Task();
    synchronized (this) {
      tracked.add(task);
    }
    try {
      threads.execute(() -> run(task, work));
    } catch (RuntimeException | Error e) {
      forget(task);
      throw e;
    }
  }

  private void run(Task task, Runnable work) {
    synchronized (this) {
      running.put(Thread.currentThread(), task);
    }
    try {
      work.run();
    } finally {
      forget(task);
    }
  }

  private void forget(Task task) {
    synchronized (this) {
      tracked.remove(task);
      running.remove(Thread.currentThread(), task);
    }
    onIdle.run();
  }

  /// [CompletableFuture#get(long, TimeUnit)], on any thread.
  <T> T await(CompletableFuture<T> future, long timeoutNanos)
      throws InterruptedException, ExecutionException, TimeoutException {
    Wait wait = new Wait(Thread.currentThread(), future);
    if (!setWait(wait)) {
      return future.get(timeoutNanos, TimeUnit.NANOSECONDS);
    }
    try {
      onIdle.run();
      wait.park(timeoutNanos);
    } finally {
      setWait(null);
    }
    return future.get(0, TimeUnit.NANOSECONDS);
  }

  /// @return false if the calling thread runs no task
  private synchronized boolean setWait(@Nullable Wait wait) {
    Task task = running.get(Thread.currentThread());
    if (task != null) {
      task.wait = wait;
      tracked.add(task);
    }
    return task != null;
  }

  synchronized boolean isAnyBusy() {
    for (Task task : tracked) {
      if (isBusy(task)) {
        return true;
      }
    }
    return false;
  }

  /// The tasks that are busy now do not count until their next [#await].
  synchronized void ignoreBusy() {
    tracked.removeIf(ClientTasks::isBusy);
  }

  private static boolean isBusy(Task task) {
    return task.wait == null || task.wait.isOver();
  }
}
