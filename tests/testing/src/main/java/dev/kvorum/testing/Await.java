package dev.kvorum.testing;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Polls a condition that no response or event reports. The thread parks between two polls, which leaves the processor
/// to the code under test. An exception of the condition ends the wait.
public final class Await {
  /// Longer than any step of a healthy cluster takes on a busy machine.
  public static final Duration LONG = Duration.ofSeconds(60);

  private static final long FIRST_PAUSE_NANOS = 50_000;
  private static final long LONGEST_PAUSE_NANOS = 5_000_000;
  private static final long LONGEST_SLOW_PAUSE_NANOS = 50_000_000;
  private static final long LONGEST_REST_NANOS = 200_000_000;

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
    poll(what, limit, FIRST_PAUSE_NANOS, LONGEST_PAUSE_NANOS, condition);
  }

  /// For a condition that takes processor time, such as a request to another process. The pauses grow to 50 ms, and are
  /// up to 200 ms longer after a slow poll.
  public static void slowly(String what, Callable<Boolean> condition) {
    slowly(() -> what, LONG, condition);
  }

  public static void slowly(Supplier<String> what, Duration limit, Callable<Boolean> condition) {
    poll(
        what,
        limit,
        LONGEST_PAUSE_NANOS,
        LONGEST_SLOW_PAUSE_NANOS,
        () -> {
          long begun = System.nanoTime();
          boolean holds = condition.call();
          pause(holds ? 0 : Math.min(System.nanoTime() - begun, LONGEST_REST_NANOS));
          return holds;
        });
  }

  /// Polls [#slowly] until `poll` returns a value, and returns that value.
  public static <T> T value(String what, Callable<@Nullable T> poll) {
    AtomicReference<@Nullable T> value = new AtomicReference<>();
    slowly(
        what,
        () -> {
          value.set(poll.call());
          return value.get() != null;
        });
    return Objects.requireNonNull(value.get());
  }

  /// Waits until `read` returns `expected`.
  public static <T> void equal(T expected, Callable<T> read) {
    AtomicReference<@Nullable T> last = new AtomicReference<>();
    slowly(
        () -> "expected " + expected + ", but the last value was " + last.get(),
        LONG,
        () -> {
          last.set(read.call());
          return expected.equals(last.get());
        });
  }

  private static void poll(
      Supplier<String> what, Duration limit, long firstNanos, long longestNanos, Callable<Boolean> condition) {
    long deadline = System.nanoTime() + limit.toNanos();
    for (long nanos = firstNanos; !holds(what, condition); nanos = Math.min(2 * nanos, longestNanos)) {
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
