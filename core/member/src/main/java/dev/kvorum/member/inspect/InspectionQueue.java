package dev.kvorum.member.inspect;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/// Runs tasks on the workers, one at a time, so that the other workers stay free for requests and the WAL. Thread-safe.
public final class InspectionQueue {
  static final int TASKS_MAX = 32;

  private final Executor workers;
  private final Queue<Task> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger unfinished = new AtomicInteger();

  private record Task(Runnable work, Runnable onRejected) {}

  public InspectionQueue(Executor workers) {
    this.workers = workers;
  }

  /// Exactly one of the two runs.
  public void submit(Runnable work, Runnable onRejected) {
    if (unfinished.get() >= TASKS_MAX) {
      onRejected.run();
      return;
    }
    tasks.add(new Task(work, onRejected));
    if (unfinished.getAndIncrement() == 0) {
      startNext();
    }
  }

  private void startNext() {
    Task task = tasks.remove();
    try {
      workers.execute(() -> finishWith(task.work()));
    } catch (RejectedExecutionException full) {
      finishWith(task.onRejected());
    }
  }

  private void finishWith(Runnable action) {
    try {
      action.run();
    } finally {
      if (unfinished.decrementAndGet() > 0) {
        startNext();
      }
    }
  }
}
