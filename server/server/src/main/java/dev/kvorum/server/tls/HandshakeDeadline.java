package dev.kvorum.server.tls;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The time limit of one incoming TLS handshake. Owned by the connection's loop.
///
/// The client has ten seconds in total, as in etcd. The time in which the server's own steps wait or run is not the
/// client's: a busy server whose code is not compiled yet can need longer than that for a crowd of clients.
final class HandshakeDeadline {
  private static final long CLIENT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// For one step of the server. gRPC clients give up after 20 s.
  private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final EventExecutor loop;
  private final Runnable onTimeout;
  private long clientNanosLeft;
  private long clientSinceNanos;
  /// Null before the start and after the end.
  private @Nullable Future<?> timer;

  HandshakeDeadline(EventExecutor loop, Runnable onTimeout) {
    this.loop = loop;
    this.onTimeout = onTimeout;
  }

  /// Gives the client its full time, also if the deadline has started before.
  void start() {
    clientNanosLeft = CLIENT_NANOS;
    waitForClient();
  }

  void stop() {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }

  /// Stops the client's time for a step of the server.
  void waitForServer() {
    clientNanosLeft -= loop.ticker().nanoTime() - clientSinceNanos;
    setTimer(STEP_NANOS);
  }

  void waitForClient() {
    clientSinceNanos = loop.ticker().nanoTime();
    setTimer(clientNanosLeft);
  }

  private void setTimer(long nanos) {
    stop();
    timer = loop.schedule(onTimeout, nanos, TimeUnit.NANOSECONDS);
  }
}
