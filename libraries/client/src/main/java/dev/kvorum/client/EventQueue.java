package dev.kvorum.client;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Runs calls of the application's code in order, on another thread. Thread-safe. [#add] never waits, so it may be
/// called under any lock.
final class EventQueue {
  static final int EVENTS_MAX = 16_384;

  private final Scheduler scheduler;
  private final LongConsumer onDropped;
  private final Consumer<Throwable> onFailure;

  // guarded by this

  private final Deque<Runnable> events = new ArrayDeque<>();
  private long dropped;
  private boolean wasDropReportedLast;
  private boolean isRunning;

  /// @param onDropped runs like an event, with the number of events that found the queue full
  /// @param onFailure takes what an event throws, and must not throw
  EventQueue(Scheduler scheduler, LongConsumer onDropped, Consumer<Throwable> onFailure) {
    this.scheduler = scheduler;
    this.onDropped = onDropped;
    this.onFailure = onFailure;
  }

  synchronized void add(Runnable event) {
    if (events.size() == EVENTS_MAX) {
      dropped++;
      return;
    }
    events.add(event);
    if (!isRunning) {
      isRunning = true;
      scheduler.run(this::runAll);
    }
  }

  private void runAll() {
    for (Runnable event = next(); event != null; event = next()) {
      try {
        event.run();
      } catch (Throwable e) { // other JVM languages throw checked exceptions, too
        onFailure.accept(e);
      }
    }
  }

  private synchronized @Nullable Runnable next() {
    wasDropReportedLast = dropped > 0 && !wasDropReportedLast;
    if (wasDropReportedLast) {
      long count = dropped;
      dropped = 0;
      return () -> onDropped.accept(count);
    }
    isRunning = !events.isEmpty();
    return events.poll();
  }
}
