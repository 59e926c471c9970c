package dev.kvorum.client;

import dev.kvorum.client.rpc.ApplicationLoader;
import dev.kvorum.client.rpc.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The scheduler of one client. It runs tasks with the context class loader of the thread that created the client. The
/// loader is set for each task, because the clients of several applications can share the threads. Tasks that do not
/// block run no code of the application, and need no loader.
final class ApplicationScheduler implements Scheduler {
  private final Scheduler shared;
  private final @Nullable ClassLoader loader = ApplicationLoader.current();

  ApplicationScheduler(Scheduler shared) {
    this.shared = shared;
  }

  private Runnable withLoader(Runnable task) {
    return () -> {
      Thread thread = Thread.currentThread();
      ClassLoader before = thread.getContextClassLoader();
      thread.setContextClassLoader(loader);
      try {
        task.run();
      } finally {
        thread.setContextClassLoader(before);
      }
    };
  }

  @Override
  public void after(long nanos, Runnable task) {
    shared.after(nanos, withLoader(task));
  }

  @Override
  public void run(Runnable task) {
    shared.run(withLoader(task));
  }

  @Override
  public Executor results() {
    return task -> shared.results().execute(withLoader(task));
  }

  @Override
  public void afterNonBlocking(long nanos, Runnable task) {
    shared.afterNonBlocking(nanos, task);
  }

  @Override
  public void runNonBlocking(Runnable task) {
    shared.runNonBlocking(task);
  }

  @Override
  public long nanos() {
    return shared.nanos();
  }

  @Override
  public RandomGenerator random() {
    return shared.random();
  }

  @Override
  public Deadline deadline(Duration timeout) {
    return shared.deadline(timeout);
  }

  @Override
  public <T> T await(CompletableFuture<T> result) throws InterruptedException, ExecutionException, TimeoutException {
    return shared.await(result);
  }

  @Override
  public void pause(long nanos, CompletableFuture<?> end) throws InterruptedException {
    shared.pause(nanos, end);
  }
}
