package dev.kvorum.client.rpc;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The end of a wait. It passes on the client's clock or in real time, whichever comes first, so that a wait also ends
/// while a manual clock stands still. It is public only for Kvorum's other jars.
public final class Deadline {
  private final LongSupplier clock;
  private final LongSupplier realClock;
  private final long startNanos;
  private final long realStartNanos;
  private final long timeoutNanos;

  /// @param clock in nanoseconds
  /// @param timeout of any length; a negative one has passed
  public Deadline(LongSupplier clock, LongSupplier realClock, Duration timeout) {
    this.clock = clock;
    this.startNanos = clock.getAsLong();
    this.realClock = realClock;
    this.realStartNanos = realClock.getAsLong();
    this.timeoutNanos = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
  }

  /// On the client's clock, or 0 once all of the timeout has passed in real time.
  public long leftNanos() {
    boolean hasPassedInRealTime = realClock.getAsLong() - realStartNanos >= timeoutNanos;
    return hasPassedInRealTime ? 0 : Math.max(0, timeoutNanos - (clock.getAsLong() - startNanos));
  }

  public boolean hasPassed() {
    return leftNanos() == 0;
  }
}
