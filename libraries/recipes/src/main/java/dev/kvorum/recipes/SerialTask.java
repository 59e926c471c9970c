package dev.kvorum.recipes;

import dev.kvorum.client.Scheduler;
import java.util.concurrent.atomic.AtomicLong;

/// Runs a task in the background, never twice at a time. All requests during one run lead to one more run. Thread-safe.
final class SerialTask {
  private final Scheduler scheduler;
  private final Runnable task;
  private final AtomicLong requests = new AtomicLong();

  /// @param task may block
  SerialTask(Scheduler scheduler, Runnable task) {
    this.scheduler = scheduler;
    this.task = task;
  }

  void request() {
    if (requests.getAndIncrement() == 0) {
      scheduler.run(this::run);
    }
  }

  private void run() {
    long handled = requests.get();
    try {
      task.run();
    } finally {
      if (requests.addAndGet(-handled) > 0) {
        scheduler.run(this::run);
      }
    }
  }
}
