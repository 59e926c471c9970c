package dev.kvorum.daemon.warmup;

import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.node.Node;
import java.util.function.BooleanSupplier;

/// Tells whether a member is idle: it gets no client request, no message on a stream, no forwarded lease renewal
/// and no log entry. One thread at a time uses it.
final class Idleness {
  private static final long PERIOD_MILLIS = 100;

  private final Node node;

  /// The periods without an event after which the member is idle. A short-lived member never is. The number doubles
  /// each time, so that a client with rare requests soon stops meeting a warm-up.
  private long quietPeriods = 20;

  private long events;
  private long clientRequests;

  Idleness(Node node) {
    this.node = node;
  }

  /// The number of client requests at the last look.
  long clientRequests() {
    return clientRequests;
  }

  /// Waits until the member is idle.
  ///
  /// @return false if `worthWaiting` stopped holding first
  boolean await(BooleanSupplier worthWaiting) throws InterruptedException {
    long quiet = 0;
    while (quiet < quietPeriods && worthWaiting.getAsBoolean()) {
      Thread.sleep(PERIOD_MILLIS);
      long before = events;
      events = countEvents();
      quiet = events == before ? quiet + 1 : 0;
    }
    quietPeriods *= 2;
    return worthWaiting.getAsBoolean();
  }

  /// Whether the member has been idle since [#await] returned. Does not wait.
  boolean continues() {
    return countEvents() == events;
  }

  private long countEvents() {
    EtcdMetrics metrics = node.metrics();
    clientRequests = 0;
    metrics.clientRequests.forEach((labels, count) -> clientRequests += (long) count.value());
    return clientRequests
        + (long) metrics.clientReceivedBytes.value()
        + (long) metrics.leasesRenewed.value()
        + node.member().appliedIndex();
  }
}
