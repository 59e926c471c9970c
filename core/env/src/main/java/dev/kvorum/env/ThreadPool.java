package dev.kvorum.env;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// A pool whose threads start when it gets tasks, and end when they are idle.
public final class ThreadPool extends ThreadPoolExecutor {
  private static final long IDLE_SECONDS = 10;

  public ThreadPool(int threadsMax, BlockingQueue<Runnable> waiting, ThreadFactory factory) {
    super(threadsMax, threadsMax, IDLE_SECONDS, TimeUnit.SECONDS, waiting, factory);
    allowCoreThreadTimeOut(true);
  }

  @Override
  public void execute(Runnable task) {
    executeOrReport(super::execute, task);
  }

  /// Gives `task` to `executor`. If the system refuses a thread for it, the error also goes to the caller's handler for
  /// uncaught exceptions. The caller may be Netty, which would only close a connection.
  public static void executeOrReport(Executor executor, Runnable task) {
    try {
      executor.execute(task);
    } catch (OutOfMemoryError noThread) {
      Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), noThread);
      throw noThread;
    }
  }
}
