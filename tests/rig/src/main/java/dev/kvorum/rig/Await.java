package dev.kvorum.rig;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Waits for other processes by polling.
public final class Await {
  /// Longer than any step of a healthy cluster takes on a busy machine.
  public static final Duration LONG = Duration.ofSeconds(60);

  private static final long PAUSE_NANOS = 5_000_000;

  private Await() {}

  /// @throws RigException if the condition is not true within the limit
  public static void until(String what, Duration limit, BooleanSupplier condition) {
    long deadline = System.nanoTime() + limit.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > deadline) {
        throw new RigException("not within " + limit.toSeconds() + " s: " + what);
      }
      pause(PAUSE_NANOS);
    }
  }

  /// Returns after that time, or earlier if the thread is interrupted.
  public static void pause(long nanos) {
    long end = System.nanoTime() + nanos;
    for (long left = nanos; left > 0 && !Thread.currentThread().isInterrupted(); left = end - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }
}
