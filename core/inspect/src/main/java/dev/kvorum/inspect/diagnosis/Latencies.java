package dev.kvorum.inspect.diagnosis;

import dev.kvorum.api.inspectpb.PeerLatencies;
import dev.kvorum.member.metrics.Histogram;
import java.util.Arrays;
import java.util.List;

/// Durations in the buckets of etcd's histograms: up to 1 ms, up to 2 ms, up to 4 ms and so on. Immutable.
final class Latencies {
  private static final int BUCKETS = 15;
  private static final long FIRST_BOUND_NANOS = 1_000_000;
  static final Latencies NONE = new Latencies(new long[0], 0);

  private final long[] counts;
  private final long sumNanos;

  Latencies(long[] counts, long sumNanos) {
    this.counts = Arrays.copyOf(counts, BUCKETS);
    this.sumNanos = sumNanos;
  }

  static Latencies of(Histogram histogram) {
    return new Latencies(histogram.counts(), (long) (histogram.sum() * 1e9));
  }

  static Latencies of(PeerLatencies message) {
    return new Latencies(message.getCountsList().stream().mapToLong(Long::longValue).toArray(), message.getSumNanos());
  }

  PeerLatencies toMessage() {
    List<Long> boxed = Arrays.stream(counts).boxed().toList();
    return PeerLatencies.newBuilder().addAllCounts(boxed).setSumNanos(sumNanos).build();
  }

  Latencies plus(Latencies other) {
    return add(other, 1);
  }

  Latencies since(Latencies earlier) {
    return add(earlier, -1);
  }

  private Latencies add(Latencies other, int sign) {
    Latencies sum = new Latencies(counts, sumNanos + sign * other.sumNanos);
    for (int i = 0; i < BUCKETS; i++) {
      sum.counts[i] += sign * other.counts[i];
    }
    return sum.count() == 0 ? NONE : sum;
  }

  long count() {
    return countAbove(0);
  }

  /// @param millis 0, or the bound of a bucket
  long countAbove(long millis) {
    long count = 0;
    for (int i = 0; i < BUCKETS; i++) {
      count += (1L << i) > millis ? counts[i] : 0;
    }
    return count;
  }

  long meanNanos() {
    return sumNanos / Math.max(1, count());
  }

  /// Interpolates within a bucket, as Prometheus does. 0 if there are no durations.
  long quantileNanos(double quantile) {
    double rank = quantile * (double) count();
    for (int i = 0; i < BUCKETS; i++) {
      if (counts[i] > 0 && rank <= counts[i]) {
        long width = i == 0 ? firstBucketNanos() : lowerBoundNanos(i);
        return Math.max(1, lowerBoundNanos(i) + (long) (rank / (double) counts[i] * (double) width));
      }
      rank -= (double) counts[i];
    }
    return 0;
  }

  private static long lowerBoundNanos(int bucket) {
    return bucket == 0 ? 0 : FIRST_BOUND_NANOS << (bucket - 1);
  }

  /// Most reads take far less than 1 ms. The sum limits their mean, and the bucket is taken to end at twice that mean.
  private long firstBucketNanos() {
    long restNanos = sumNanos;
    for (int i = 1; i < BUCKETS; i++) {
      restNanos -= counts[i] * lowerBoundNanos(i);
    }
    return Math.clamp(2 * restNanos / counts[0], 0, FIRST_BOUND_NANOS);
  }
}
