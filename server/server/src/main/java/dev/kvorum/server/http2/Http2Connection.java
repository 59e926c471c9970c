package dev.kvorum.server.http2;

import dev.kvorum.server.net.ConnectionMemory;
import dev.kvorum.server.net.Drainable;
import dev.kvorum.server.net.MemoryHolder;
import dev.kvorum.server.net.ReadSize;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameReader;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One HTTP/2 connection: the last handler of its pipeline. Its input starts after the client's 24-byte preface.
public final class Http2Connection extends ByteToMessageDecoder implements Drainable, MemoryHolder {
  private static final Logger LOG = LoggerFactory.getLogger(Http2Connection.class);
  private static final int FRAME_TYPE_OFFSET = 3;
  private static final int FRAME_FLAGS_OFFSET = 4;
  /// An incomplete DATA frame is kept only up to this size, so that thousands of uploads need no buffers.
  private static final int KEPT_DATA_BYTES_MAX = 256;

  /// The next batch is encoded only when the socket has taken nearly all of the previous one. Until then, the data
  /// waits in its streams, without a copy.
  private static final WriteBufferWaterMark UNSENT_BYTES = new WriteBufferWaterMark(2 * 1024, 4 * 1024);

  /// A read of so many frames ends the connection's turn. Otherwise one turn could start 20,000 small calls,
  /// which fill the memory budget before any is answered, while the other connections wait.
  private static final int BURST_FRAMES = 256;

  private final Channel channel;
  private final Http2Options options;
  private final Flusher flusher;
  private final StreamTable streams;
  private final KeepAlive keepAlive;
  private final PingPolicy pingPolicy;
  private final GracefulClose gracefulClose;
  private final FrameDispatcher dispatcher;
  private final Http2FrameReader reader;

  /// Of the header block that Netty's reader collects until its last frame.
  private long unfinishedHeaderBytes;

  private boolean isInHeaderBlock;

  /// A DATA frame whose start has been passed on: its stream, whether it ends that, and the bytes that are to come.
  private int dataStreamId;
  private boolean dataEndsStream;
  private int missingDataBytes;

  private int framesOfRead;
  private boolean sawFirstFrame;
  private boolean failed;

  /// @param newHandler creates the handler of this connection's requests
  public Http2Connection(Channel channel, Http2Options options, Function<Http2Connection, StreamHandler> newHandler) {
    this.channel = channel;
    this.options = options;
    this.flusher = new Flusher(channel);
    this.streams = new StreamTable(channel.eventLoop(), flusher, options);
    this.keepAlive = new KeepAlive(channel, flusher.frames, options);
    this.pingPolicy = new PingPolicy(options.clientPingNanosMin());
    this.gracefulClose = new GracefulClose(channel, flusher.frames, streams);
    this.dispatcher = new FrameDispatcher(flusher, streams, pingPolicy, gracefulClose, newHandler.apply(this));
    this.reader = new DefaultHttp2FrameReader(dispatcher.headersDecoder);
  }

  public Channel channel() {
    return channel;
  }

  /// Lifts gRPC's rules for pings: the client may send any number, and need not answer those of the server.
  public void liftPingRules() {
    pingPolicy.disable();
    keepAlive.disableTimeout();
  }

  @Override
  public void drain() {
    gracefulClose.start(keepAlive.silentNanos());
  }

  @Override
  public boolean hasOnlyOutputLeft() {
    return gracefulClose.hasOnlyOutputLeft();
  }

  /// Sends GOAWAY and closes the connection, without waiting for its streams.
  public void fail(Http2Error error, String reason) {
    if (!failed) {
      failed = true;
      try {
        flusher.frames.goAway(streams.lastId(), error, reason);
        flusher.frames.flushLast();
      } finally {
        channel.close();
      }
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    channel.config().setWriteBufferWaterMark(UNSENT_BYTES);
    ConnectionMemory.add(channel, this);
    flusher.frames.settings(options.streamsMax(), streams.receiveWindowBytes());
    flusher.frames.windowUpdate(0, FrameDispatcher.WINDOW_BYTES - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
    keepAlive.onInput();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
    flusher.holdUntilRun();
    framesOfRead = 0;
    super.channelRead(context, bytes);
    if (framesOfRead >= BURST_FRAMES) {
      ReadSize.endTurn(channel);
    }
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (failed || !channel.isActive()) {
      in.skipBytes(in.readableBytes());
      return;
    }
    try {
      if (missingDataBytes > 0) {
        passOnData(context, in);
      } else {
        readFrame(context, in);
      }
    } catch (Http2Exception e) {
      fail(e.error(), String.valueOf(e.getMessage()));
    }
  }

  /// Gives Netty's reader one frame, once it is complete. The reader refuses a frame that is too long by its header.
  private void readFrame(ChannelHandlerContext context, ByteBuf in) throws Http2Exception {
    if (in.readableBytes() <= FRAME_FLAGS_OFFSET) {
      return;
    }
    byte type = in.getByte(in.readerIndex() + FRAME_TYPE_OFFSET);
    if (!sawFirstFrame && type != Http2FrameTypes.SETTINGS) {
      throw new Http2Exception(Http2Error.PROTOCOL_ERROR, "the first frame must be SETTINGS");
    }
    sawFirstFrame = true;
    int payloadBytes = in.getUnsignedMedium(in.readerIndex());
    int bytes = Http2CodecUtil.FRAME_HEADER_LENGTH + (payloadBytes > FrameWriter.PAYLOAD_BYTES_MAX ? 0 : payloadBytes);
    if (in.readableBytes() < bytes) {
      if (type == Http2FrameTypes.DATA && in.readableBytes() > KEPT_DATA_BYTES_MAX) {
        beginData(context, in, payloadBytes);
      }
      return;
    }
    if (type == Http2FrameTypes.HEADERS || type == Http2FrameTypes.CONTINUATION
        || type == Http2FrameTypes.PUSH_PROMISE) {
      boolean isLast = (in.getByte(in.readerIndex() + FRAME_FLAGS_OFFSET) & Http2Flags.END_HEADERS) != 0;
      isInHeaderBlock = !isLast;
      unfinishedHeaderBytes = isLast ? 0 : unfinishedHeaderBytes + payloadBytes;
    }
    framesOfRead++;
    try {
      reader.readFrame(context, in.readSlice(bytes), dispatcher);
    } catch (Http2Exception.StreamException e) {
      dispatcher.onStreamError(e.streamId(), e.error());
    }
  }

  /// Leaves a frame with padding, or in a wrong place, to Netty's reader.
  private void beginData(ChannelHandlerContext context, ByteBuf in, int payloadBytes) throws Http2Exception {
    byte flags = in.getByte(in.readerIndex() + FRAME_FLAGS_OFFSET);
    int streamId = in.getInt(in.readerIndex() + FRAME_FLAGS_OFFSET + 1) & Integer.MAX_VALUE;
    if ((flags & Http2Flags.PADDED) == 0 && streamId != 0 && !isInHeaderBlock) {
      in.skipBytes(Http2CodecUtil.FRAME_HEADER_LENGTH);
      dataStreamId = streamId;
      dataEndsStream = (flags & Http2Flags.END_STREAM) != 0;
      missingDataBytes = payloadBytes;
      passOnData(context, in);
    }
  }

  private void passOnData(ChannelHandlerContext context, ByteBuf in) throws Http2Exception {
    ByteBuf part = in.readSlice(Math.min(missingDataBytes, in.readableBytes()));
    missingDataBytes -= part.readableBytes();
    dispatcher.onDataRead(context, dataStreamId, part, 0, dataEndsStream && missingDataBytes == 0);
  }

  @Override
  public long bufferedBytes() {
    return internalBuffer().capacity() + unfinishedHeaderBytes + flusher.frames.bufferedBytes()
        + streams.receiveBudget.unchargedBytes();
  }

  @Override
  public long waitingBytes() {
    return actualReadableBytes() + unfinishedHeaderBytes + flusher.frames.bufferedBytes() + streams.waitingBytes();
  }

  @Override
  public void spill() {
    streams.spill();
  }

  @Override
  public void compact() {
    MemoryHolder.compact(internalBuffer());
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) throws Exception {
    reader.close();
    super.channelInactive(context);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    flusher.run();
    if (channel.isActive()) {
      keepAlive.onInput();
    }
    discardSomeReadBytes();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (channel.isWritable()) {
      flusher.request();
    }
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext context) {
    keepAlive.stop();
    reader.close();
    flusher.holdUntilRun();
    streams.closeAll();
    flusher.run();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
    Throwable cause = thrown instanceof DecoderException && thrown.getCause() != null ? thrown.getCause() : thrown;
    if (cause instanceof IOException) { // the connection is lost, or its TLS is broken
      channel.close();
    } else if (!failed) {
      LOG.atError().addKeyValue("remote-addr", String.valueOf(channel.remoteAddress())).setCause(cause)
          .log("closed an HTTP/2 connection after an unexpected error");
      fail(Http2Error.INTERNAL_ERROR, "");
    }
  }
}
