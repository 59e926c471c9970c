package dev.kvorum.node.call;

import dev.kvorum.env.Cancellable;
import org.jspecify.annotations.Nullable;

/// Detects a client that has stopped reading. Owned by the call's loop.
final class StallTimer {
  private final Call call;
  private final long periodNanos;
  private final Runnable onStall;
  private @Nullable Cancellable timer;
  private boolean progressed;
  private boolean stopped;

  /// @param onStall runs after each whole period in which the call was not ready and made no progress
  StallTimer(Call call, long periodNanos, Runnable onStall) {
    this.call = call;
    this.periodNanos = periodNanos;
    this.onStall = onStall;
  }

  /// Does nothing if the timer is running or has been stopped.
  void start() {
    if (timer == null && !stopped) {
      progressed = false;
      timer = call.loop().schedule(periodNanos, this::check);
    }
  }

  void progress() {
    progressed = true;
  }

  void stop() {
    stopped = true;
    if (timer != null) {
      timer.cancel();
    }
  }

  private void check() {
    timer = null;
    if (!stopped && !progressed && !call.isReady()) {
      onStall.run();
    }
    start();
  }
}
