package dev.kvorum.member.metrics;

import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/// How often something happened and what it came to in all, asked for at each scrape. No quantiles: whoever knows the
/// two figures does not know those.
public final class Summary implements Metric {
  private volatile LongSupplier count = () -> 0;
  private volatile DoubleSupplier sum = () -> 0;

  Summary() {}

  public void readFrom(LongSupplier counted, DoubleSupplier summed) {
    count = counted;
    sum = summed;
  }

  public long count() {
    return count.getAsLong();
  }

  public double sum() {
    return sum.getAsDouble();
  }
}
