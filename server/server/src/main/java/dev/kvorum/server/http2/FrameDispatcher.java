package dev.kvorum.server.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;

/// Acts on the frames that Netty has parsed. An error of one stream resets that stream. An error of the connection is
/// thrown. Priorities, unknown frames and the client's GOAWAY are ignored.
final class FrameDispatcher extends Http2FrameAdapter {
  /// The receive window of the connection: as large as that of Go's gRPC can grow. It is refilled as data arrives,
  /// whether or not the streams read the data, so a stream that does not read cannot block the others.
  static final int WINDOW_BYTES = 16 << 20;

  private static final int EMPTY_FRAMES_MAX = 100;

  final HeadersDecoder headersDecoder = new HeadersDecoder();
  private final FrameWriter frames;
  private final SendScheduler scheduler;
  private final StreamTable streams;
  private final PingPolicy pingPolicy;
  private final GracefulClose gracefulClose;
  private final StreamHandler handler;
  private int consecutiveEmptyFrames;
  private int usedWindowBytes;

  FrameDispatcher(
      Flusher flusher, StreamTable streams, PingPolicy pingPolicy, GracefulClose gracefulClose, StreamHandler handler) {
    this.frames = flusher.frames;
    this.scheduler = flusher.scheduler;
    this.streams = streams;
    this.pingPolicy = pingPolicy;
    this.gracefulClose = gracefulClose;
    this.handler = handler;
  }

  @Override
  public void onHeadersRead(ChannelHandlerContext context, int id, Http2Headers sink, int padding, boolean endOfStream)
      throws Http2Exception {
    HeaderFields headers = headersDecoder.take();
    if (!streams.isIdle(id)) {
      onTrailers(id, headers, endOfStream);
      return;
    }
    Http2Stream stream = streams.open(id, headers, endOfStream);
    if (stream != null) {
      stream.open(handler, headers);
    }
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext context, int id, Http2Headers sink, int dependency, short weight, boolean exclusive,
      int padding, boolean endOfStream) throws Http2Exception {
    onHeadersRead(context, id, sink, padding, endOfStream);
  }

  private void onTrailers(int id, HeaderFields trailers, boolean endOfStream) throws Http2Exception {
    Http2Stream stream = streams.get(id);
    if (stream == null) {
      if (!streams.mayHaveReset(id)) {
        throw Http2Exception.connectionError(Http2Error.PROTOCOL_ERROR, "stream %d is closed", id);
      }
    } else if (stream.input.hasEnded()) {
      stream.reset(Http2Error.STREAM_CLOSED);
    } else if (endOfStream && trailers.isValidTrailer()) {
      stream.input.receive(Unpooled.EMPTY_BUFFER, 0, true);
    } else {
      stream.reset(Http2Error.PROTOCOL_ERROR);
    }
  }

  @Override
  public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean endOfStream)
      throws Http2Exception {
    consecutiveEmptyFrames = data.isReadable() || endOfStream ? 0 : consecutiveEmptyFrames + 1;
    if (consecutiveEmptyFrames > EMPTY_FRAMES_MAX) {
      throw new Http2Exception(Http2Error.ENHANCE_YOUR_CALM, "too many empty DATA frames");
    }
    usedWindowBytes += data.readableBytes() + padding;
    Http2Stream stream = streams.get(id);
    if (stream != null) {
      stream.input.receive(data, padding, endOfStream);
    } else if (!streams.mayHaveReset(id)) {
      streams.reset(id, Http2Error.STREAM_CLOSED);
    }
    if (usedWindowBytes >= WINDOW_BYTES / 4) {
      frames.windowUpdate(0, usedWindowBytes);
      usedWindowBytes = 0;
    }
    return 0; // only Netty's own flow control uses the result
  }

  @Override
  public void onRstStreamRead(ChannelHandlerContext context, int id, long errorCode) throws Http2Exception {
    Http2Stream stream = streams.get(id);
    if (stream != null) {
      stream.resetByClient();
    }
  }

  @Override
  public void onWindowUpdateRead(ChannelHandlerContext context, int id, int increment) throws Http2Exception {
    if (id == 0) {
      if (!scheduler.growWindow(increment)) {
        throw new Http2Exception(Http2Error.FLOW_CONTROL_ERROR, "the connection's window is too large");
      }
      return;
    }
    Http2Stream stream = streams.get(id);
    if (stream != null && !stream.output.growWindow(increment)) {
      stream.reset(Http2Error.FLOW_CONTROL_ERROR);
    }
  }

  @Override
  public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
    Integer windowBytes = settings.initialWindowSize();
    if (windowBytes != null) {
      streams.setSendWindow(windowBytes);
    }
    Long tableBytes = settings.headerTableSize();
    if (tableBytes != null && tableBytes < Http2CodecUtil.DEFAULT_HEADER_TABLE_SIZE) {
      frames.confirmSmallerHeaderTable();
    }
    frames.settingsAck();
  }

  @Override
  public void onPingRead(ChannelHandlerContext context, long payload) throws Http2Exception {
    frames.ping(payload, true);
    if (!pingPolicy.allows(context.executor().ticker().nanoTime(), !streams.isEmpty(), frames.responseFrames())) {
      throw new Http2Exception(Http2Error.ENHANCE_YOUR_CALM, "too_many_pings"); // clients look for this text
    }
  }

  @Override
  public void onPingAckRead(ChannelHandlerContext context, long payload) {
    gracefulClose.onPingAck(payload);
  }

  @Override
  public void onPushPromiseRead(ChannelHandlerContext context, int id, int promisedId, Http2Headers sink, int padding)
      throws Http2Exception {
    throw new Http2Exception(Http2Error.PROTOCOL_ERROR, "a client cannot push");
  }

  /// Netty's frame reader has rejected a frame of one stream.
  void onStreamError(int id, Http2Error error) throws Http2Exception {
    Http2Stream stream = streams.isIdle(id) ? null : streams.get(id);
    if (stream == null) {
      streams.reset(id, error);
    } else {
      stream.reset(error);
    }
  }
}
