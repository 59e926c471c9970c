package dev.kvorum.testing;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Polls a condition that no response or event reports. The thread parks between two polls, which leaves the processor
/// to the code under test. An exception of the condition ends the wait.
public final class Await {
  /// Longer than any step of a healthy cluster takes on a busy machine.
  public static final Duration LONG = Duration.ofSeconds(60);

  private static final long FIRST_PAUSE_NANOS = 50_000;
  private static final long LONGEST_PAUSE_NANOS = 5_000_000;

  /// The condition did not become true within the limit, or before an interrupt.
  public static final class Timeout extends RuntimeException {
    private static final long serialVersionUID = 1;

    private Timeout(String message) {
      super(message);
    }
  }

  private Await() {}

  /// Waits for at most [#LONG].
  public static void until(String what, Callable<Boolean> condition) {
    until(() -> what, LONG, condition);
  }

  public static void until(String what, Duration limit, Callable<Boolean> condition) {
    until(() -> what, limit, condition);
  }

  /// @param what called after the last poll, so that it can describe the state at that time
  /// @throws Timeout if the condition is not true within the limit
  public static void until(Supplier<String> what, Duration limit, Callable<Boolean> condition) {
    long deadline = System.nanoTime() + limit.toNanos();
    for (long nanos = FIRST_PAUSE_NANOS; !holds(what, condition); nanos = Math.min(2 * nanos, LONGEST_PAUSE_NANOS)) {
      if (Thread.currentThread().isInterrupted()) {
        throw new Timeout("interrupted while waiting for: " + what.get());
      }
      if (System.nanoTime() - deadline > 0) {
        throw new Timeout("not within " + limit.toSeconds() + " s: " + what.get());
      }
      pause(nanos);
    }
  }

  private static boolean holds(Supplier<String> what, Callable<Boolean> condition) {
    try {
      return condition.call();
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException("while waiting for: " + what.get(), e);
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
