package dev.kvorum.server.http2;

import io.netty.handler.codec.http2.Http2Error;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Cancels the streams of a connection at their deadlines.
///
/// Most requests have a deadline and almost none reaches it. So one timer serves the connection: it is set for the
/// earliest deadline, and stays set when that stream closes.
final class StreamDeadlines {
  /// A deadline may be noticed this late. It limits how often all streams are examined.
  private static final long TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /// A longer time counts as no deadline, so that sums do not overflow.
  private static final long TIMEOUT_NANOS_MAX = Long.MAX_VALUE / 4;

  private final EventExecutor loop;
  private final Supplier<List<Http2Stream>> openStreams;
  private @Nullable Future<?> timer;
  private long timerNanos;

  StreamDeadlines(EventExecutor loop, Supplier<List<Http2Stream>> openStreams) {
    this.loop = loop;
    this.openStreams = openStreams;
  }

  void set(Http2Stream stream, long timeoutNanos) {
    if (timeoutNanos <= TIMEOUT_NANOS_MAX) {
      long now = loop.ticker().nanoTime();
      stream.hasDeadline = true;
      stream.deadlineNanos = now + timeoutNanos;
      checkAfter(now, timeoutNanos);
    }
  }

  void stop() {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }

  private void checkAfter(long now, long delayNanos) {
    if (timer == null || timerNanos - now > delayNanos + TOLERANCE_NANOS) {
      stop();
      long nanos = Math.max(delayNanos, TOLERANCE_NANOS);
      timerNanos = now + nanos;
      timer = loop.schedule(this::check, nanos, TimeUnit.NANOSECONDS);
    }
  }

  private void check() {
    timer = null;
    long now = loop.ticker().nanoTime();
    long nextNanos = Long.MAX_VALUE;
    for (Http2Stream stream : openStreams.get()) {
      long leftNanos = stream.hasDeadline ? stream.deadlineNanos - now : Long.MAX_VALUE;
      if (leftNanos <= 0) {
        stream.listener().onDeadline();
        stream.reset(Http2Error.CANCEL);
      } else {
        nextNanos = Math.min(nextNanos, leftNanos);
      }
    }
    if (nextNanos != Long.MAX_VALUE) {
      checkAfter(now, nextNanos);
    }
  }
}
