package dev.kvorum.interop.twin;

import java.time.Duration;
import java.util.List;

/// How long the puts, the gets or the events of all applications at one member took. One application has too few for a
/// quantile. An event's time counts from its first arrival at any application.
record Latencies(List<Duration> all) {
  /// The time of a request that has failed or has no answer, and of a missing event.
  static final Duration NEVER = Duration.ofDays(1);

  Latencies {
    all = all.stream().sorted().toList();
  }

  /// Zero if there are none.
  Duration percentile(int percent) {
    return all.isEmpty() ? Duration.ZERO : all.get((all.size() - 1) * percent / 100);
  }

  @Override
  public String toString() {
    return "%d times, median %d ms, 90th percentile %d ms"
        .formatted(all.size(), percentile(50).toMillis(), percentile(90).toMillis());
  }
}
