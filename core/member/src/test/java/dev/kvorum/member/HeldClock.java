package dev.kvorum.member;

import dev.kvorum.env.Clock;
import org.jspecify.annotations.Nullable;

/// A monotonic clock that stands still until [#release()]. No lease expires before then, however slow the machine is.
final class HeldClock implements Clock {
  private final long heldNanos = System.nanoTime();
  private volatile @Nullable Long releasedNanos;

  /// Lets the clock run in real time. Call it once.
  void release() {
    releasedNanos = System.nanoTime();
  }

  @Override
  public long nanos() {
    Long released = releasedNanos;
    return released == null ? heldNanos : heldNanos + System.nanoTime() - released;
  }

  @Override
  public long wallMillis() {
    return System.currentTimeMillis();
  }
}
