package dev.kvorum.env;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Loops as daemon threads, one each, and a fixed pool of workers.
public final class ThreadLoops implements Loops {
  private static final int WORKER_BACKLOG_MAX = 65_536;

  private final Executor workers;
  private final int parallelism;
  private final boolean borrowable;

  public ThreadLoops(int parallelism) {
    this(pool(Loops.workerThreads(parallelism)), parallelism, true);
  }

  private ThreadLoops(Executor workers, int parallelism, boolean borrowable) {
    this.workers = workers;
    this.parallelism = parallelism;
    this.borrowable = borrowable;
  }

  private static Executor pool(int workerCount) {
    AtomicInteger next = new AtomicInteger();
    ThreadFactory named = task -> daemon(task, "worker-" + next.getAndIncrement());
    return new ThreadPool(workerCount, new LinkedBlockingQueue<>(WORKER_BACKLOG_MAX), named);
  }

  @Override
  public Loop loop(String name, int inboxMax, Runnable afterBatch, Consumer<Throwable> onFailure) {
    ThreadLoop loop = new ThreadLoop(inboxMax, borrowable, afterBatch, onFailure);
    loop.start(daemon(loop, name));
    return loop;
  }

  /// A loop on a thread of the caller's choice, which is never borrowed. See [Loops#loop].
  public static Loop start(ThreadFactory threads, int inboxMax, Runnable afterBatch, Consumer<Throwable> onFailure) {
    ThreadLoop loop = new ThreadLoop(inboxMax, false, afterBatch, onFailure);
    loop.start(threads.newThread(loop));
    return loop;
  }

  @Override
  public Loops withoutBorrowing() {
    return new ThreadLoops(workers, parallelism, false);
  }

  /// Not `parkNanos`, which a new task for the loop would end.
  @Override
  public void pause(long nanos) {
    try {
      TimeUnit.NANOSECONDS.sleep(nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public Executor workers() {
    return workers;
  }

  @Override
  public int parallelism() {
    return parallelism;
  }

  private static Thread daemon(Runnable task, String name) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }
}
