package dev.kvorum.server.peer;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Begins the TLS handshakes with one peer one at a time, unless the last handshake was quick. A member that is short
/// of processor time would otherwise work on many handshakes at once, and finish none before its timeout.
///
/// Owned by the loop of the [PeerClient].
final class HandshakeTurns {
  private static final long QUICK_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// The next handshake waits no longer, because the running one may lead to a process that has ended.
  private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final EventLoop loop;
  private final SequencedSet<Runnable> waiting = new LinkedHashSet<>();
  private @Nullable Runnable current;
  private @Nullable Future<?> turnEnd;
  private boolean isQuick;

  HandshakeTurns(EventLoop loop) {
    this.loop = loop;
  }

  /// Runs `handshake` at its turn, which may be at once.
  void add(Runnable handshake) {
    waiting.add(handshake);
    beginNext();
  }

  /// The handshake has succeeded after so long.
  void succeeded(Runnable handshake, long tookNanos) {
    isQuick = tookNanos < QUICK_NANOS;
    remove(handshake);
  }

  /// The handshake, or the connection before it, has failed.
  void failed(Runnable handshake) {
    isQuick = false;
    remove(handshake);
  }

  /// Ends the handshake's wait or turn, if it has one.
  void remove(Runnable handshake) {
    waiting.remove(handshake);
    if (handshake == current && turnEnd != null) {
      turnEnd.cancel(false);
      current = null;
    }
    beginNext();
  }

  private void beginNext() {
    while (!waiting.isEmpty() && (isQuick || current == null)) {
      Runnable next = waiting.removeFirst();
      if (!isQuick) {
        current = next;
        turnEnd = loop.schedule(() -> remove(next), TURN_NANOS, TimeUnit.NANOSECONDS);
      }
      next.run();
    }
  }
}
