package dev.kvorum.member.request;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/// Counts what fair admission has done since the member started. Any thread.
public final class Delays {
  private final Map<Resource, Counters> counters = new EnumMap<>(Resource.class);

  /// @param waiting the requests that wait now
  /// @param delayed the requests whose wait has ended, in whatever way
  /// @param delayNanos the sum of those waits
  /// @param refused with `too many requests`, because their client had more than its share
  /// @param dropped because their client had gone, or their deadline had passed, before their turn
  public record Totals(long waiting, long delayed, long delayNanos, long refused, long dropped) {}

  private record Counters(LongAdder begun, LongAdder ended, LongAdder nanos, LongAdder refused, LongAdder dropped) {
    Counters() {
      this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
    }
  }

  Delays() {
    for (Resource resource : Resource.values()) {
      counters.put(resource, new Counters());
    }
  }

  public Totals totals(Resource resource) {
    Counters of = of(resource);
    long ended = of.ended().sum(); // first, so that the difference is never negative
    return new Totals(of.begun().sum() - ended, ended, of.nanos().sum(), of.refused().sum(), of.dropped().sum());
  }

  void waiting(Resource resource) {
    of(resource).begun().increment();
  }

  void waited(Resource resource, long nanos) {
    of(resource).ended().increment();
    of(resource).nanos().add(nanos);
  }

  void refused(Resource resource) {
    of(resource).refused().increment();
  }

  void dropped(Resource resource) {
    of(resource).dropped().increment();
  }

  private Counters of(Resource resource) {
    return Objects.requireNonNull(counters.get(resource));
  }
}
