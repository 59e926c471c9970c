package dev.kvorum.recipes;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/// Runs a task in the background, never twice at a time. All requests during one run lead to one more run. Thread-safe.
final class SerialTask {
  private final Executor executor;
  private final Runnable task;
  private final AtomicLong requests = new AtomicLong();

  /// @param task may block
  SerialTask(Executor executor, Runnable task) {
    this.executor = executor;
    this.task = task;
  }

  void request() {
    if (requests.getAndIncrement() == 0) {
      executor.execute(this::run);
    }
  }

  private void run() {
    long handled = requests.get();
    try {
      task.run();
    } finally {
      if (requests.addAndGet(-handled) > 0) {
        executor.execute(this::run);
      }
    }
  }
}
