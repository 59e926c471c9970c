package dev.kvorum.client;

import dev.kvorum.client.rpc.CallbackPool;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// The threads of all clients in this JVM. The common pool is never used, because the application can keep it busy.
/// All threads are daemons that end when they are idle, so nothing has to be shut down.
final class Threads {
  private static final long IDLE_SECONDS = 10;
  private static final int NON_BLOCKING_WORKERS = 4;

  /// Only passes tasks to the pools.
  private static final ScheduledThreadPoolExecutor TIMER = timer();

  /// Has no limit: a task that blocks never delays another task.
  private static final Executor TASKS =
      new CallbackPool(task -> daemon("etcd-client-task", task), Integer.MAX_VALUE, TIMER);

  /// Runs no callback of the application, so a few threads serve any number of leases and locks.
  private static final Executor NON_BLOCKING_TASKS =
      new CallbackPool(task -> daemon("etcd-client-worker", task), NON_BLOCKING_WORKERS, TIMER);

  /// Completes the futures of [Keys#submit]. These can be very many, so the pool has a limit. No renewal and no loss of
  /// a lock depends on it.
  static final Executor RESULTS =
      new ForkJoinPool(
          Math.max(2, Runtime.getRuntime().availableProcessors()), ForkJoinPool.defaultForkJoinWorkerThreadFactory,
          null, true);

  private Threads() {}

  private static ScheduledThreadPoolExecutor timer() {
    ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> daemon("etcd-client-timer", task));
    timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
    return timer;
  }

  /// A thread that takes no thread locals, priority or class loader from the application's thread that creates it.
  private static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(null, task, name, 0, false);
    thread.setDaemon(true);
    thread.setPriority(Thread.NORM_PRIORITY);
    thread.setContextClassLoader(Threads.class.getClassLoader());
    return thread;
  }

  /// Starts `task` now. The task may block.
  static void run(Runnable task) {
    TASKS.execute(task);
  }

  /// Starts `task` after a delay. The task may block.
  static void runAfter(long delayNanos, Runnable task) {
    TIMER.schedule(() -> run(task), delayNanos, TimeUnit.NANOSECONDS);
  }

  /// Like [#run], for a task that waits neither for a server nor for the application.
  static void runNonBlocking(Runnable task) {
    NON_BLOCKING_TASKS.execute(task);
  }

  /// Like [#runNonBlocking], after a delay.
  static void runNonBlockingAfter(long delayNanos, Runnable task) {
    TIMER.schedule(() -> runNonBlocking(task), delayNanos, TimeUnit.NANOSECONDS);
  }

  /// A future whose asynchronous stages use `executor` by default, instead of the common pool.
  static <T> CompletableFuture<T> future(Executor executor) {
    return new CompletableFuture<>() {
      @Override
      public Executor defaultExecutor() {
        return executor;
      }

      @Override
      public <U> CompletableFuture<U> newIncompleteFuture() {
        return future(executor);
      }
    };
  }
}
