package dev.kvorum.server.http2;

import dev.kvorum.server.net.LingeringClose;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Closes a connection without losing a request (RFC 9113 §6.8).
///
/// The first GOAWAY tells the client to open no more streams, and a ping follows it. When the client has answered the
/// ping, all of its requests have arrived. The second GOAWAY names the last of them, and the connection closes when
/// they are complete. The caller limits how long this may take.
///
/// Some clients read only while they have a call. So an idle connection waits only briefly for the answer to the ping.
final class GracefulClose {
  private static final long PING_PAYLOAD = 0x676f_6177_6179L;
  private static final String REASON = "graceful_stop";

  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long IDLE_PING_MILLIS = 100;

  private final Channel channel;
  private final FrameWriter frames;
  private final StreamTable streams;
  private State state = State.OPEN;

  private enum State {
    OPEN,
    AWAITING_PING,
    DRAINING
  }

  GracefulClose(Channel channel, FrameWriter frames, StreamTable streams) {
    this.channel = channel;
    this.frames = frames;
    this.streams = streams;
  }

  /// @param silentNanos the time since the client's last input
  void start(long silentNanos) {
    if (state == State.OPEN) {
      state = State.AWAITING_PING;
      frames.goAway(Integer.MAX_VALUE, Http2Error.NO_ERROR, REASON);
      frames.ping(PING_PAYLOAD, false);
      if (streams.isEmpty() && silentNanos >= IDLE_NANOS) {
        int lastId = streams.lastId();
        Future<?> timer =
            channel.eventLoop().schedule(() -> closeIfStillIdle(lastId), IDLE_PING_MILLIS, TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> timer.cancel(false));
      }
    }
  }

  void onPingAck(long payload) {
    if (state == State.AWAITING_PING && payload == PING_PAYLOAD) {
      finish(written -> LingeringClose.start(channel));
    }
  }

  boolean hasOnlyOutputLeft() {
    ChannelOutboundBuffer output = channel.unsafe().outboundBuffer();
    return streams.isEmpty() && output != null && !output.isEmpty();
  }

  private void closeIfStillIdle(int lastId) {
    if (state == State.AWAITING_PING && streams.lastId() == lastId) {
      finish(ChannelFutureListener.CLOSE);
    }
  }

  private void finish(ChannelFutureListener close) {
    state = State.DRAINING;
    frames.goAway(streams.lastId(), Http2Error.NO_ERROR, REASON);
    streams.refuseNew(() -> frames.flushLast().addListener(close));
  }
}
