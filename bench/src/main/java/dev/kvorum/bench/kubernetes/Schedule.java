package dev.kvorum.bench.kubernetes;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/// Tasks that are due at times of `System.nanoTime`. A task gets its due time, however late it runs.
final class Schedule {
  private record Entry(long dueNanos, boolean repeats, LongConsumer task) {}

  private final PriorityQueue<Entry> entries = new PriorityQueue<>(Comparator.comparingLong(Entry::dueNanos));

  void at(long dueNanos, LongConsumer task) {
    entries.add(new Entry(dueNanos, false, task));
  }

  void repeat(long firstNanos, LongSupplier pauseNanos, LongConsumer task) {
    LongConsumer again =
        due -> {
          repeat(due + pauseNanos.getAsLong(), pauseNanos, task);
          task.accept(due);
        };
    entries.add(new Entry(firstNanos, true, again));
  }

  void endRepetitions() {
    entries.removeIf(Entry::repeats);
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /// `Long.MAX_VALUE` without a task.
  long nanosUntilNext(long nowNanos) {
    return entries.isEmpty() ? Long.MAX_VALUE : entries.element().dueNanos() - nowNanos;
  }

  void runDue(long nowNanos) {
    while (!entries.isEmpty() && entries.element().dueNanos() <= nowNanos) {
      Entry entry = entries.remove();
      entry.task().accept(entry.dueNanos());
    }
  }
}
