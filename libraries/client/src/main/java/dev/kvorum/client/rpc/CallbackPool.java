package dev.kvorum.client.rpc;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs tasks so that a task that blocks does not delay the tasks behind it. It is public only for
/// `dev.kvorum.client`, and is not meant for applications.
///
/// Before a worker runs a task, it makes sure that another worker is on its way to the queue. Only one worker starts at
/// a time, so a burst of short tasks needs few threads. If no thread can be started, the tasks stay in the queue and
/// the start is tried again.
public final class CallbackPool implements Executor {
  private static final long IDLE_SECONDS = 10;
  private static final long RETRY_MILLIS = 50;

  private final int workersMax;
  private final ScheduledExecutorService timer;
  private final ThreadPoolExecutor threads;

  // guarded by this

  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private int workers;
  /// Whether a worker, or the next attempt to start one, is on its way.
  private boolean starting;

  /// @param workersMax how many tasks may run at a time
  /// @param timer repeats a failed start of a thread
  public CallbackPool(ThreadFactory factory, int workersMax, ScheduledExecutorService timer) {
    this.workersMax = workersMax;
    this.timer = timer;
    this.threads =
        new ThreadPoolExecutor(0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), factory);
  }

  @Override
  public synchronized void execute(Runnable task) {
    tasks.add(task);
    addWorker();
  }

  /// From now on, a thread ends as soon as it finds no task. Pending and later tasks still run.
  void endIdleThreads() {
    threads.setKeepAliveTime(0, TimeUnit.SECONDS);
  }

  private void addWorker() {
    if (starting || tasks.isEmpty() || workers >= workersMax) {
      return;
    }
    try {
      threads.execute(this::work);
      workers++;
    } catch (OutOfMemoryError noThread) {
      timer.schedule(this::retry, RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }
    starting = true;
  }

  private synchronized void retry() {
    starting = false;
    addWorker();
  }

  private void work() {
    for (Runnable task = take(true); task != null; task = take(false)) {
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
      }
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
    } catch (OutOfMemoryError noTimerThread) {
      return task; // this worker returns for the other tasks
    }
    return task;
  }
}
