package dev.kvorum.server.http2;

import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http2.Http2Error;

/// Closes a connection without losing a request (RFC 9113 §6.8).
///
/// The first GOAWAY tells the client to open no more streams, and a ping follows it. When the client has answered the
/// ping, all of its requests have arrived. The second GOAWAY names the last of them, and the connection closes when
/// they are complete. The caller limits how long this may take.
final class GracefulClose {
  private static final long PING_PAYLOAD = 0x676f_6177_6179L;
  private static final String REASON = "graceful_stop";

  private final FrameWriter frames;
  private final StreamTable streams;
  private State state = State.OPEN;

  private enum State {
    OPEN,
    AWAITING_PING,
    DRAINING
  }

  GracefulClose(FrameWriter frames, StreamTable streams) {
    this.frames = frames;
    this.streams = streams;
  }

  void start() {
    if (state == State.OPEN) {
      state = State.AWAITING_PING;
      frames.goAway(Integer.MAX_VALUE, Http2Error.NO_ERROR, REASON);
      frames.ping(PING_PAYLOAD, false);
    }
  }

  void onPingAck(long payload) {
    if (state == State.AWAITING_PING && payload == PING_PAYLOAD) {
      state = State.DRAINING;
      frames.goAway(streams.lastId(), Http2Error.NO_ERROR, REASON);
      streams.refuseNew(() -> frames.flushLast().addListener(ChannelFutureListener.CLOSE));
    }
  }
}
