package dev.kvorum.env.linux;

import java.util.concurrent.TimeUnit;

/// Pages that were resident within the last second. The kernel does not evict a page in use at once, and asking the
/// kernel costs more than most reads. Any thread; a lost race only repeats the query.
final class SeenPages {
  /// A power of two.
  private static final int SLOTS = 1 << 15;

  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int SECOND_BITS = 24;
  private static final long SECONDS = (1L << SECOND_BITS) - 1;

  /// Each a page's number and the second it was seen in; 0 for none.
  private final long[] slots = new long[SLOTS];

  private static long entry(long page, long nowNanos) {
    return page + 1 << SECOND_BITS | nowNanos / FRESH_NANOS & SECONDS;
  }

  boolean has(long page, long nowNanos) {
    return slots[(int) page & SLOTS - 1] == entry(page, nowNanos);
  }

  void add(long page, long nowNanos) {
    slots[(int) page & SLOTS - 1] = entry(page, nowNanos);
  }
}
