package dev.kvorum.server.net;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A timeout for a connection that waits for its peer. On the connection's loop.
///
/// A wait begins and ends with every chunk, and few are long. So the timer is not rescheduled for each wait: when it
/// fires, it checks whether the current wait has expired.
public final class IdleTimeout {
  private final EventExecutor loop;
  private final long nanos;
  private final Runnable lost;
  private boolean waiting;
  private long sinceNanos;
  private @Nullable Future<?> timer;

  /// @param lost runs when the timeout expires
  public IdleTimeout(EventExecutor loop, long nanos, Runnable lost) {
    this.loop = loop;
    this.nanos = nanos;
    this.lost = lost;
  }

  public boolean isWaiting() {
    return waiting;
  }

  /// Starts or restarts the timeout.
  public void begin() {
    waiting = true;
    sinceNanos = loop.ticker().nanoTime();
    if (timer == null) {
      set(nanos);
    }
  }

  /// The time since the last [#begin].
  public long elapsedNanos() {
    return loop.ticker().nanoTime() - sinceNanos;
  }

  public void end() {
    waiting = false;
  }

  /// Ends, and leaves no timer behind.
  public void stop() {
    waiting = false;
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }

  private void set(long inNanos) {
    timer = loop.schedule(this::look, inNanos, TimeUnit.NANOSECONDS);
  }

  private void look() {
    timer = null;
    if (!waiting) {
      return;
    }
    long leftNanos = nanos - elapsedNanos();
    if (leftNanos > 0) {
      set(leftNanos);
    } else {
      waiting = false;
      lost.run();
    }
  }
}
