package dev.kvorum.server.net;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Notices when what a connection waits for does not come in time. On the connection's loop.
///
/// Waits begin and end with every piece, and hardly one of them is long: so a timer that is set stays set, and looks
/// whether there is anything to complain about when it goes off.
public final class Patience {
  private final EventExecutor loop;
  private final long nanos;
  private final Runnable lost;
  private boolean waiting;
  private long sinceNanos;
  private @Nullable Future<?> timer;

  /// @param lost what to do then
  public Patience(EventExecutor loop, long nanos, Runnable lost) {
    this.loop = loop;
    this.nanos = nanos;
    this.lost = lost;
  }

  public boolean isWaiting() {
    return waiting;
  }

  /// Begins to wait, anew if it did already.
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
