package dev.kvorum.server.http2;

import java.util.concurrent.TimeUnit;

/// gRPC's limit on the pings of a client (gRFC A8). A ping that comes too early is a *strike*. Any response clears the
/// strikes, and the third strike ends the connection.
final class PingPolicy {
  private static final int STRIKES_MAX = 2;
  private static final long INTERVAL_WITHOUT_STREAMS_NANOS = TimeUnit.HOURS.toNanos(2);

  private final long intervalNanos;
  private long responseFramesAtLastPing = -1;
  private long lastPingNanos;
  private int strikes;
  private boolean enforced = true;

  PingPolicy(long intervalNanos) {
    this.intervalNanos = intervalNanos;
  }

  void disable() {
    enforced = false;
  }

  /// Counts a ping.
  ///
  /// @param responseFrames the number of HEADERS and DATA frames that the server has sent
  boolean allows(long nowNanos, boolean hasStreams, long responseFrames) {
    if (responseFrames != responseFramesAtLastPing) {
      strikes = 0;
    } else if (nowNanos - lastPingNanos < (hasStreams ? intervalNanos : INTERVAL_WITHOUT_STREAMS_NANOS)) {
      strikes++;
    }
    responseFramesAtLastPing = responseFrames;
    lastPingNanos = nowNanos;
    return !enforced || strikes <= STRIKES_MAX;
  }
}
