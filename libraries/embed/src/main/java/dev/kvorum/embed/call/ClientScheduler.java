package dev.kvorum.embed.call;

import dev.kvorum.client.Scheduler;
import dev.kvorum.embed.scheduling.ClusterScheduler;
import dev.kvorum.embed.scheduling.OwnedThreads;
import dev.kvorum.env.Cancellable;
import dev.kvorum.env.Loop;
import dev.kvorum.env.Processors;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// The clock and the threads of one cluster's in-process clients. Thread-safe.
///
/// Nearly every request cancels its deadline. A loop would keep each cancelled timer until it is due, so the timers are
/// kept here, and the loop knows only the earliest one.
public final class ClientScheduler implements Scheduler {
  /// Far enough ahead, and safe from overflow.
  private static final long DELAY_NANOS_MAX = TimeUnit.DAYS.toNanos(36_500);

  private record Timer(long dueNanos, long order, Runnable task) {}

  private final ClusterScheduler cluster;
  private final OwnedThreads threads;
  private final Loop loop;
  private final Executor blocking;
  private final Executor results;
  private final long startNanos;

  // guarded by this

  private final TreeSet<Timer> timers =
      new TreeSet<>(Comparator.comparingLong(Timer::dueNanos).thenComparingLong(Timer::order));
  private long timerCount;
  /// When the loop checks the timers next.
  private long checkNanos = Long.MAX_VALUE;
  private volatile boolean isStopped;

  public ClientScheduler(ClusterScheduler cluster, OwnedThreads threads) {
    int processors = Math.max(2, Processors.usable());
    this.cluster = cluster;
    this.threads = threads;
    this.loop = cluster.loop(threads, "client", Integer.MAX_VALUE, () -> {}, ClientScheduler::report);
    this.blocking = cluster.tracking(threads.growingPool("client-task"));
    this.results = cluster.tracking(threads.pool("client-result", processors, Integer.MAX_VALUE));
    this.startNanos = cluster.nanos();
  }

  @Override
  public long nanos() {
    return cluster.nanos() - startNanos;
  }

  @Override
  public void after(long nanos, Runnable task) {
    schedule(nanos, () -> run(task));
  }

  @Override
  public void afterNonBlocking(long nanos, Runnable task) {
    schedule(nanos, task);
  }

  /// Runs `task`, which must not block, after a delay.
  synchronized Cancellable schedule(long delayNanos, Runnable task) {
    Timer timer = new Timer(nanos() + Math.clamp(delayNanos, 0, DELAY_NANOS_MAX), timerCount++, task);
    if (!isStopped) {
      timers.add(timer);
      checkAt(timer.dueNanos());
    }
    return () -> cancel(timer);
  }

  private synchronized void cancel(Timer timer) {
    timers.remove(timer);
  }

  private void checkAt(long dueNanos) {
    if (dueNanos < checkNanos) {
      checkNanos = dueNanos;
      loop.execute(() -> loop.schedule(dueNanos - nanos(), () -> runTimers(dueNanos)));
    }
  }

  private void runTimers(long checkedNanos) {
    for (Timer timer = nextDue(checkedNanos); timer != null; timer = nextDue(checkedNanos)) {
      runReporting(timer.task());
    }
  }

  private synchronized @Nullable Timer nextDue(long checkedNanos) {
    if (checkNanos == checkedNanos) {
      checkNanos = Long.MAX_VALUE;
    }
    if (timers.isEmpty()) {
      return null;
    }
    if (timers.first().dueNanos() <= nanos()) {
      return timers.pollFirst();
    }
    checkAt(timers.first().dueNanos());
    return null;
  }

  @Override
  public void run(Runnable task) {
    execute(blocking, task);
  }

  @Override
  public void runNonBlocking(Runnable task) {
    if (isStopped) {
      run(task);
    } else {
      loop.execute(() -> runReporting(task));
    }
  }

  @Override
  public Executor results() {
    return task -> execute(results, task);
  }

  /// After the cluster has closed, a task gets a thread that ends with the task.
  private void execute(Executor pool, Runnable task) {
    try {
      pool.execute(task);
    } catch (RejectedExecutionException closed) {
      threads.factory("client-task").newThread(task).start();
    }
  }

  @Override
  public <T> T await(CompletableFuture<T> result) throws InterruptedException, ExecutionException, TimeoutException {
    return cluster.await(result);
  }

  @Override
  public void pause(long nanos, CompletableFuture<?> end) throws InterruptedException {
    cluster.pause(nanos, end);
  }

  private static void runReporting(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      report(e);
    }
  }

  private static void report(Throwable failure) {
    Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), failure);
  }

  /// A command, after the clients have been closed. The remaining timers run early, so that a request that waits for a
  /// retry fails, and a lease tells its listeners that it is lost.
  public void stop() {
    List<Timer> remaining;
    synchronized (this) {
      isStopped = true;
      remaining = new ArrayList<>(timers);
      timers.clear();
    }
    loop.execute(() -> remaining.forEach(timer -> runReporting(timer.task())));
    loop.stop();
  }
}
