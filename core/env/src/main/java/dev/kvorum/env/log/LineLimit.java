package dev.kvorum.env.log;

import java.util.concurrent.TimeUnit;

/// Limits the log lines of one kind in each second, before their text is made. Thread-safe.
public final class LineLimit {
  private final int linesPerSecond;
  private long second = Long.MIN_VALUE;
  private int lines;

  public LineLimit(int linesPerSecond) {
    this.linesPerSecond = linesPerSecond;
  }

  /// After a stall, all waiting requests are slow, and the thread that answers them also makes their lines. Hundreds of
  /// these lines would delay the recovery by a second on a small machine.
  public static LineLimit ofSlowRequests() {
    return new LineLimit(10);
  }

  /// Counts a line, if the limit allows it.
  public synchronized boolean tryAcquire(long nowNanos) {
    long now = TimeUnit.NANOSECONDS.toSeconds(nowNanos);
    if (now > second) {
      second = now;
      lines = 0;
    }
    if (lines == linesPerSecond) {
      return false;
    }
    lines++;
    return true;
  }
}
