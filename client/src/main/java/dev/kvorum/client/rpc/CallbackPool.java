package dev.kvorum.client.rpc;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/// Runs application code, so that a task that blocks does not delay the tasks behind it.
///
/// Before a worker runs a task, it makes sure that another worker is on its way to the queue. Only one worker starts at
/// a time, so a burst of short tasks needs few threads.
final class CallbackPool implements Executor {
  /// Bounds the threads of an application that blocks in every callback.
  private static final int WORKERS_MAX = 1_000;

  private final Executor threads;

  // guarded by this

  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private int workers;
  private boolean starting;

  CallbackPool(ThreadFactory factory) {
    this.threads = Executors.newCachedThreadPool(factory);
  }

  /// @param task must not throw
  @Override
  public synchronized void execute(Runnable task) {
    tasks.add(task);
    addWorker();
  }

  private void addWorker() {
    if (!starting && !tasks.isEmpty() && workers < WORKERS_MAX) {
      threads.execute(this::work);
      starting = true;
      workers++;
    }
  }

  private void work() {
    for (Runnable task = take(true); task != null; task = take(false)) {
      task.run();
      Thread.interrupted(); // an interrupt must not reach the next task
    }
  }

  /// Returns null if the worker is to end.
  private synchronized @Nullable Runnable take(boolean isFirst) {
    starting &= !isFirst;
    Runnable task = tasks.poll();
    if (task == null) {
      workers--;
      return null;
    }
    try {
      addWorker();
    } catch (OutOfMemoryError noThread) {
      return task; // this worker returns for the other tasks
    }
    return task;
  }
}
