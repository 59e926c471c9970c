package dev.kvorum.member.metrics;

import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/// A count and a sum, read at each scrape. It has no quantiles, because its sources provide none.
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
