package dev.kvorum.embed.months;

import dev.kvorum.embed.scheduling.ClusterScheduler;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/// Moves the manual clock, and runs the steps of a test at their times, on the test's thread. A step may move the
/// clock, too. Other steps are then late.
final class Agenda {
  private final ClusterScheduler scheduler;
  private final RandomGenerator random;
  private final PriorityQueue<Entry> entries =
      new PriorityQueue<>(Comparator.comparing(Entry::time).thenComparingLong(Entry::order));
  private long entryCount;

  @FunctionalInterface
  interface Step {
    void run() throws Exception;
  }

  private record Entry(Duration time, long order, Step step) {}

  Agenda(ClusterScheduler scheduler, RandomGenerator random) {
    this.scheduler = scheduler;
    this.random = random;
  }

  /// The true time since the start.
  Duration now() {
    return Duration.ofNanos(scheduler.nanos());
  }

  /// From 1 ms to `max`, in whole milliseconds.
  Duration upTo(Duration max) {
    return Duration.ofMillis(1 + random.nextLong(max.toMillis()));
  }

  void after(Duration delay, Step step) {
    entries.add(new Entry(now().plus(delay), entryCount++, step));
  }

  /// Repeats `step` with random pauses, so that it meets every phase of the members' timers.
  void about(Duration meanPause, Step step) {
    after(
        upTo(meanPause.multipliedBy(2)),
        () -> {
          about(meanPause, step);
          step.run();
        });
  }

  void runUntil(Duration end) throws InterruptedException {
    while (!entries.isEmpty() && entries.element().time().compareTo(end) <= 0) {
      Entry next = entries.remove();
      pass(next.time().minus(now()));
      run(next.step());
    }
    pass(end.minus(now()));
  }

  /// Runs `step` now. A failure names the time.
  void run(Step step) {
    try {
      step.run();
    } catch (Exception | AssertionError e) {
      throw new AssertionError("on day " + (now().toDays() + 1) + ", at " + now() + ": " + e.getMessage(), e);
    }
  }

  /// Moves the clock without running a step.
  void pass(Duration time) throws InterruptedException {
    scheduler.runUntil(() -> false, time.toNanos());
  }

  /// Moves the clock without running a step, until `condition` holds.
  void await(String what, Duration limit, BooleanSupplier condition) throws InterruptedException {
    if (!scheduler.runUntil(condition, limit.toNanos())) {
      throw new AssertionError("not within " + limit + ": " + what);
    }
  }
}
