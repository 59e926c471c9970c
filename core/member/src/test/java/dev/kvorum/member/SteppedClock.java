package dev.kvorum.member;

import dev.kvorum.env.Clock;
import java.util.concurrent.atomic.AtomicLong;

/// Moves when a test says so, and by `stepNanos` at each reading.
public final class SteppedClock implements Clock {
  private final AtomicLong nanos = new AtomicLong();
  private final long stepNanos;

  public SteppedClock(long stepNanos) {
    this.stepNanos = stepNanos;
  }

  public void advance(long byNanos) {
    nanos.addAndGet(byNanos);
  }

  @Override
  public long nanos() {
    return nanos.addAndGet(stepNanos);
  }

  @Override
  public long wallMillis() {
    return nanos.get() / 1_000_000;
  }
}
