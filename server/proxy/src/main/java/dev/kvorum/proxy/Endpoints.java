package dev.kvorum.proxy;

import dev.kvorum.server.net.Endpoint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/// Picks members round-robin, and skips those that have failed recently. Any thread.
///
/// A failed member is tried again after the retry delay, or at once if there is no other member.
final class Endpoints {
  private final List<Endpoint> all;
  private final long retryNanos;
  private final LongSupplier nanos;
  private final Map<Endpoint, Long> failedAt = new HashMap<>();
  private int turn;

  /// @param nanos the time, monotonic
  Endpoints(List<Endpoint> all, long retryNanos, LongSupplier nanos) {
    this.all = List.copyOf(all);
    this.retryNanos = retryNanos;
    this.nanos = nanos;
  }

  List<Endpoint> all() {
    return all;
  }

  /// The endpoints to try for the next connection, in order.
  synchronized List<Endpoint> next() {
    List<Endpoint> order = new ArrayList<>();
    List<Endpoint> failed = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      Endpoint one = all.get((turn + i) % all.size());
      (isDown(one) ? failed : order).add(one);
    }
    turn = (turn + 1) % all.size();
    order.addAll(failed);
    return order;
  }

  private boolean isDown(Endpoint one) {
    Long since = failedAt.get(one);
    return since != null && nanos.getAsLong() - since < retryNanos;
  }

  /// @return whether the endpoint's state has changed
  synchronized boolean failed(Endpoint one) {
    boolean news = !isDown(one);
    failedAt.put(one, nanos.getAsLong());
    return news;
  }

  /// @return whether the endpoint's state has changed
  synchronized boolean reached(Endpoint one) {
    return failedAt.remove(one) != null;
  }
}
