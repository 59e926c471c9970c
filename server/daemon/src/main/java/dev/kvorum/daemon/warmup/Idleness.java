package dev.kvorum.daemon.warmup;

import dev.kvorum.node.Node;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Tells whether a member is idle: it gets at most 20 client requests and log entries a second. One thread at a time
/// uses it.
final class Idleness {
  private static final long PERIOD_MILLIS = 100;
  private static final int EVENTS_PER_PERIOD_MAX = 2;

  /// A member is idle after this many quiet periods in a row. A short-lived member never is.
  private static final int QUIET_PERIODS = 20;

  private final Node node;
  private long periodStartNanos;
  private long eventsBeforePeriod;
  private long clientRequests;

  Idleness(Node node) {
    this.node = node;
  }

  /// The number of client requests at the end of the last period.
  long clientRequests() {
    return clientRequests;
  }

  /// Waits until the member is idle.
  ///
  /// @return false if `worthWaiting` stopped holding first
  boolean await(BooleanSupplier worthWaiting) throws InterruptedException {
    int quiet = 0;
    while (quiet < QUIET_PERIODS && worthWaiting.getAsBoolean()) {
      Thread.sleep(PERIOD_MILLIS);
      quiet = endPeriod() ? quiet + 1 : 0;
    }
    return worthWaiting.getAsBoolean();
  }

  /// Whether the member is still idle. Does not wait.
  boolean continues() {
    return System.nanoTime() - periodStartNanos < TimeUnit.MILLISECONDS.toNanos(PERIOD_MILLIS) || endPeriod();
  }

  /// @return whether the period was quiet
  private boolean endPeriod() {
    clientRequests = 0;
    node.metrics().clientRequests.forEach((labels, count) -> clientRequests += (long) count.value());
    long events = clientRequests + node.member().appliedIndex();
    boolean quiet = events - eventsBeforePeriod <= EVENTS_PER_PERIOD_MAX;
    eventsBeforePeriod = events;
    periodStartNanos = System.nanoTime();
    return quiet;
  }
}
