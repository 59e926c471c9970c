package dev.kvorum.member.request;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/// Runs short tasks one at a time and in order, without a thread or a lock. A thread that adds a task while none runs
/// also runs those that other threads add meanwhile. Any thread.
public final class SerialTasks implements Executor {
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger unfinished = new AtomicInteger();

  /// A task that throws does not keep the others from running. Its exception reaches the thread that ran it.
  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if (unfinished.getAndIncrement() > 0) {
      return;
    }
    RuntimeException failure = null;
    do {
      try {
        tasks.remove().run();
      } catch (RuntimeException e) {
        failure = failure == null ? e : failure;
      }
    } while (unfinished.decrementAndGet() > 0);
    if (failure != null) {
      throw failure;
    }
  }
}
