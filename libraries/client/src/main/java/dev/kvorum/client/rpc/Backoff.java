package dev.kvorum.client.rpc;

import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// Exponential backoff up to a second, with jitter, so that clients that lost the same server do not all return at
/// once. It is public only for Kvorum's other jars.
public final class Backoff {
  public static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
  private static final long NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(25);

  private Backoff() {}

  /// @param failures so far, at least 1
  public static long nanos(int failures, RandomGenerator random) {
    long most = Math.min(NANOS_MAX, NANOS_MIN << Math.min(failures, 10));
    return most / 2 + random.nextLong(most / 2);
  }
}
