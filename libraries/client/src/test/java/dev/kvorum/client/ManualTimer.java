package dev.kvorum.client;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Time that goes by when a test says so. Tasks run on the test's thread; any may add some.
final class ManualTimer implements Scheduler {
  private record Task(long nanos, long number, Runnable work) {}

  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::nanos).thenComparingLong(Task::number));
  private long nowNanos = 1_000;
  private long number;

  @Override
  public synchronized long nanos() {
    return nowNanos;
  }

  @Override
  public synchronized void after(long nanos, Runnable task) {
    tasks.add(new Task(nowNanos + nanos, number++, task));
  }

  /// Lets time go by, and does what is due meanwhile at its time.
  void advance(Duration time) {
    long until = nanos() + time.toNanos();
    for (Task next = next(until); next != null; next = next(until)) {
      next.work().run();
    }
  }

  /// The next that is due, at its time; null when none is, at `until`.
  private synchronized @Nullable Task next(long until) {
    if (tasks.isEmpty() || tasks.peek().nanos() > until) {
      nowNanos = until;
      return null;
    }
    nowNanos = Math.max(nowNanos, tasks.peek().nanos());
    return tasks.remove();
  }

  /// Lets time go by in which this process does nothing: all that was due comes late.
  void stall(Duration time) {
    synchronized (this) {
      nowNanos += time.toNanos();
    }
    advance(Duration.ZERO);
  }
}
