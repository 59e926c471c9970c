package dev.kvorum.bench.kubernetes;

import dev.kvorum.bench.load.Tally;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/// What the requests of one [KubeLoad] came to. Owner: the load's thread, but any thread may begin a period, and
/// read the failures.
final class KubeResults {
  /// The requests that were due in one period, each timed from that moment.
  ///
  /// @param gets of single pods
  /// @param deliveries from a put to its event, for each API server
  record Period(long fromNanos, Tally writes, Tally gets, Tally deliveries) {}

  /// A set of changes, small enough to keep for every watcher.
  record Changes(long count, long revisionSum) {
    static final Changes NONE = new Changes(0, 0);

    Changes plus(long revision) {
      return new Changes(count + 1, revisionSum + revision);
    }
  }

  private final List<Period> periods = new CopyOnWriteArrayList<>();
  private final Map<String, Changes> acknowledged = new HashMap<>();
  private volatile long failures;
  private volatile String firstFailure = "";

  KubeResults() {
    beginPeriod();
  }

  /// Ends the current period.
  Period beginPeriod() {
    Period period = new Period(System.nanoTime(), new Tally(), new Tally(), new Tally());
    periods.add(period);
    return period;
  }

  Period at(long dueNanos) {
    int index = periods.size() - 1;
    while (index > 0 && dueNanos - periods.get(index).fromNanos() < 0) {
      index--;
    }
    return periods.get(index);
  }

  void acknowledge(String prefix, long revision) {
    acknowledged.put(prefix, acknowledged(prefix).plus(revision));
  }

  Changes acknowledged(String prefix) {
    return acknowledged.getOrDefault(prefix, Changes.NONE);
  }

  void fail(String reason) {
    long before = failures;
    if (before == 0) {
      firstFailure = reason;
    }
    failures = before + 1;
  }

  /// Of all periods: errors, failed compares, requests without an answer, and watches with wrong events.
  long failures() {
    return failures;
  }

  /// Empty without a failure.
  String firstFailure() {
    return firstFailure;
  }
}
