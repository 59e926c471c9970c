package dev.kvorum.client.rpc;

import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// How long to wait before the next try: twice as long after each that has failed, up to a second, and drawn, so that
/// clients which lost the same server do not come back all at once. It is public only for Kvorum's other jars.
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
