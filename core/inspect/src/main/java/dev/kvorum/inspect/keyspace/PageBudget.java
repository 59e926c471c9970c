package dev.kvorum.inspect.keyspace;

import dev.kvorum.env.Clock;
import java.util.concurrent.TimeUnit;

/// Limits the time that a page takes. It reads the clock only after a certain amount of work.
final class PageBudget {
  /// A page takes no more keys once it has this many bytes of them.
  static final int KEY_BYTES_MAX = 512 << 10;

  private static final int BYTES_PER_CHECK = 4 << 10;

  private final Clock clock;
  private final long deadlineNanos;
  private long uncheckedBytes;
  private boolean isUsedUp;

  PageBudget(Clock clock, long millis) {
    this.clock = clock;
    this.deadlineNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(millis);
  }

  /// Counts bytes that have been examined.
  void spend(long bytes) {
    uncheckedBytes += bytes;
    if (uncheckedBytes >= BYTES_PER_CHECK) {
      check();
    }
  }

  /// Call it after work that may have waited for the disk.
  void check() {
    uncheckedBytes = 0;
    isUsedUp = clock.nanos() - deadlineNanos > 0;
  }

  boolean isUsedUp() {
    return isUsedUp;
  }
}
