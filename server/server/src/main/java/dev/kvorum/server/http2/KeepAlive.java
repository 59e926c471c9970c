package dev.kvorum.server.http2;

import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.IdleTimeout;
import io.netty.channel.Channel;

/// Pings a silent client, and closes its connection if it stays silent.
///
/// The streams are not reset first. A client that was only paused would take a reset for a cancellation, and would not
/// resume its watches.
final class KeepAlive {
  private final FrameWriter frames;
  private final IdleTimeout beforePing;
  private final IdleTimeout afterPing;
  private boolean hasTimeout = true;

  KeepAlive(Channel channel, FrameWriter frames, Http2Options options) {
    this.frames = frames;
    this.afterPing = new IdleTimeout(channel.eventLoop(), options.pingTimeoutNanos(), () -> Connections.cut(channel));
    this.beforePing = new IdleTimeout(channel.eventLoop(), options.pingAfterNanos(), this::ping);
  }

  void onInput() {
    afterPing.end();
    beforePing.begin();
  }

  /// The time since the last input.
  long silentNanos() {
    return beforePing.elapsedNanos();
  }

  /// An unanswered ping no longer closes the connection. TCP still notices a client that is gone.
  void disableTimeout() {
    hasTimeout = false;
  }

  void stop() {
    beforePing.stop();
    afterPing.stop();
  }

  private void ping() {
    frames.ping(0, false);
    if (hasTimeout) {
      afterPing.begin();
    }
  }
}
