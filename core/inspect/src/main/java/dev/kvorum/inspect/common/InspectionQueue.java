package dev.kvorum.inspect.common;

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
  private final Queue<Task> slowTasks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger unfinished = new AtomicInteger();

  private record Task(Runnable work, Runnable onRejected) {}

  public InspectionQueue(Executor workers) {
    this.workers = workers;
  }

  /// Exactly one of the two runs.
  public void submit(Runnable work, Runnable onRejected) {
    add(new Task(work, onRejected), tasks, TASKS_MAX);
  }

  /// A slow task waits until there are no others, and leaves room for them.
  void submitSlow(Runnable work, Runnable onRejected) {
    add(new Task(work, onRejected), slowTasks, TASKS_MAX / 4);
  }

  private void add(Task task, Queue<Task> queue, int unfinishedMax) {
    if (unfinished.get() >= unfinishedMax) {
      task.onRejected().run();
      return;
    }
    queue.add(task);
    if (unfinished.getAndIncrement() == 0) {
      startNext();
    }
  }

  private void startNext() {
    Task task = tasks.isEmpty() ? slowTasks.remove() : tasks.remove();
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
