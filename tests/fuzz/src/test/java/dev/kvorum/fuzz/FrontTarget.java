package dev.kvorum.fuzz;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.server.front.Front;
import dev.kvorum.server.front.GrpcLimits;
import dev.kvorum.server.http.HttpDeadlines;
import dev.kvorum.server.http.HttpFront;
import dev.kvorum.server.net.Drainable;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameReader;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;

/// An HTTP/2 connection of the client port, with gRPC and plain HTTP. The input is a list of steps: frames, raw bytes,
/// time, a full socket, a graceful stop, and work of the [FrontHandlers].
///
/// The server must send only valid frames, and a bounded amount. When the connection is closed, every request must have
/// been told so once, and no buffer, timer or share of the memory budget may be left.
final class FrontTarget implements Target {
  private static final int FRAME = 0;
  private static final int RAW_BYTES = 1;
  private static final int TIME = 2;
  private static final int TOGGLE_SOCKET = 3;
  private static final int RUN_HANDLERS = 4;
  private static final int STOP = 5;
  private static final int KINDS_OF_STEP = 6;

  /// An error message may repeat a header from the HPACK table, percent-encoded, for a request of a few bytes.
  private static final int OUTPUT_PER_INPUT_BYTE_MAX = 1024;

  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final GrpcLimits LIMITS = new GrpcLimits(20_000, 16, 5 * SECOND, 100 * SECOND, 20 * SECOND);

  @Override
  public int inputBytesMax() {
    return 4096;
  }

  @Override
  public List<byte[]> seeds() throws IOException {
    byte[] get = headers(":method", "GET", ":path", "/page?a=b");
    byte[] post = headers(":method", "POST", ":path", "/page", "expect", "100-continue", "content-length", "3");
    ByteArrayOutputStream gzip = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(gzip)) {
      out.write(new byte[5_000]);
    }
    byte[] handlers = {RUN_HANDLERS};
    return List.of(
        seed(call(1, "grpc-timeout", "5S"), frame(Http2FrameTypes.DATA, 1, 1, message(0, new byte[] {1, 2})), handlers),
        seed(call(1, "grpc-encoding", "gzip"), frame(Http2FrameTypes.DATA, 0, 1, message(1, gzip.toByteArray()))),
        seed(
            call(1, "a", "b"), new byte[] {TOGGLE_SOCKET},
            frame(Http2FrameTypes.DATA, 0, 1, message(0, new byte[] {3})),
            frame(Http2FrameTypes.DATA, 0, 1, message(0, new byte[] {3})), handlers, new byte[] {TOGGLE_SOCKET},
            frame(Http2FrameTypes.WINDOW_UPDATE, 0, 0, new byte[] {0, 1, 0, 0}),
            frame(Http2FrameTypes.SETTINGS, 0, 0, new byte[] {0, 4, 0, 2, 0, 0, 0, 1, 0, 0, 0, 0}), handlers,
            frame(Http2FrameTypes.RST_STREAM, 0, 1, new byte[4])),
        seed(
            frame(Http2FrameTypes.HEADERS, 5, 1, get), frame(Http2FrameTypes.HEADERS, 0, 3, post),
            frame(Http2FrameTypes.CONTINUATION, 4, 3, new byte[0]), frame(Http2FrameTypes.DATA, 0, 3, new byte[3]),
            frame(Http2FrameTypes.HEADERS, 5, 3, new byte[0]), handlers, handlers),
        seed(
            call(1, "a", "b"), frame(Http2FrameTypes.PING, 0, 0, new byte[8]), new byte[] {TIME, 101, STOP},
            frame(Http2FrameTypes.PING, 1, 0, "\0\0goaway".getBytes(StandardCharsets.US_ASCII)), call(3, "a", "b")));
  }

  private static byte[] seed(byte[]... steps) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.writeBytes(frame(Http2FrameTypes.SETTINGS, 0, 0, new byte[0]));
    for (byte[] step : steps) {
      all.writeBytes(step);
    }
    return all.toByteArray();
  }

  private static byte[] frame(int type, int flags, int stream, byte[] payload) {
    byte[] step = {FRAME, (byte) type, (byte) flags, (byte) stream, (byte) payload.length};
    return ByteBuffer.allocate(step.length + payload.length).put(step).put(payload).array();
  }

  private static byte[] call(int stream, String name, String value) {
    byte[] block = headers(":method", "POST", ":path", "/a/b", "content-type", "application/grpc", name, value);
    return frame(Http2FrameTypes.HEADERS, 4, stream, block);
  }

  /// A block with a scheme, an authority and these fields, each of which enters the HPACK table.
  private static byte[] headers(String... namesAndValues) {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    block.writeBytes(new byte[] {(byte) 0x86, 0x01, 0x01, 'a'});
    for (int i = 0; i < namesAndValues.length; i++) {
      if (i % 2 == 0) {
        block.write(0x40);
      }
      block.write(namesAndValues[i].length());
      block.writeBytes(namesAndValues[i].getBytes(StandardCharsets.US_ASCII));
    }
    return block.toByteArray();
  }

  private static byte[] message(int flag, byte[] content) {
    return ByteBuffer.allocate(5 + content.length).put((byte) flag).putInt(content.length).put(content).array();
  }

  @Override
  public void run(byte[] bytes) {
    Connection connection = new Connection();
    Input input = new Input(bytes);
    while (!input.atEnd() && connection.channel.isOpen()) {
      connection.step(input);
    }
    connection.close();
    if (connection.outputBytes > (bytes.length + 1L) * OUTPUT_PER_INPUT_BYTE_MAX + connection.handlers.sentBytes()) {
      throw new AssertionError("the server sent " + connection.outputBytes + " bytes");
    }
  }

  private static final class Connection extends Http2FrameAdapter {
    private final UnpooledByteBufAllocator buffers = new UnpooledByteBufAllocator(false, true);
    private final MemoryBudget memory = new MemoryBudget(100_000);
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final FrontHandlers handlers = new FrontHandlers();
    private final Front front = new Front(handlers::start, LIMITS, memory);
    private final Http2FrameReader reader = new DefaultHttp2FrameReader(new DefaultHttp2HeadersDecoder(true, 1 << 20));
    private final ChannelHandlerContext readerContext =
        new EmbeddedChannel(new ChannelInboundHandlerAdapter()).pipeline().firstContext();
    private long outputBytes;

    Connection() {
      channel.freezeTime();
      channel.config().setAllocator(buffers);
      front.serveGrpcAndHttp(channel.pipeline(), new HttpFront(handlers::handle, memory, HttpDeadlines.OF_CLIENTS));
      channel.writeInbound(buffers.heapBuffer().writeBytes(Http2CodecUtil.connectionPrefaceBuf()));
    }

    void step(Input input) {
      switch (input.u8() % KINDS_OF_STEP) {
        case FRAME -> {
          ByteBuf frame = buffers.heapBuffer().writeMedium(0).writeShort(input.u16()).writeInt(input.u8());
          byte[] payload = input.bytes(input.u8());
          channel.writeInbound(frame.setMedium(0, payload.length).writeBytes(payload));
        }
        case RAW_BYTES -> channel.writeInbound(buffers.heapBuffer().writeBytes(input.bytes(input.u8())));
        case TIME -> channel.advanceTimeBy(input.u8(), TimeUnit.SECONDS);
        case TOGGLE_SOCKET -> channel.unsafe().outboundBuffer().setUserDefinedWritability(1, !channel.isWritable());
        case RUN_HANDLERS -> handlers.runPending();
        default -> Drainable.tryDrain(channel);
      }
      readOutput();
    }

    private void readOutput() {
      channel.runPendingTasks();
      for (ByteBuf batch = channel.readOutbound(); batch != null; batch = channel.readOutbound()) {
        outputBytes += batch.readableBytes();
        try {
          reader.readFrame(readerContext, Unpooled.unreleasableBuffer(batch.slice()), this);
        } catch (Http2Exception e) {
          throw new AssertionError("the server sent an invalid frame", e);
        } finally {
          batch.release();
        }
      }
    }

    @Override
    public void onGoAwayRead(ChannelHandlerContext context, int lastId, long code, ByteBuf reason) {
      if (code == Http2Error.INTERNAL_ERROR.code()) {
        throw new AssertionError("the connection failed with an exception");
      }
    }

    @Override
    public void onHeadersRead(ChannelHandlerContext context, int id, Http2Headers headers, int padding, boolean end) {
      if (headers.contains("grpc-status", Integer.toString(GrpcCode.UNKNOWN.number()))) {
        throw new AssertionError("a call failed with an exception");
      }
    }

    void close() {
      channel.pipeline().close(); // EmbeddedChannel.close would cancel the timers that are left
      readOutput();
      handlers.runPending();
      readOutput();
      reader.close();
      handlers.checkAllClosed();
      if (memory.usedBytes() != 0) {
        throw new AssertionError(memory.usedBytes() + " bytes of the budget are still held");
      }
      if (buffers.metric().usedHeapMemory() + buffers.metric().usedDirectMemory() != 0) {
        throw new AssertionError("a buffer was not released");
      }
      if (channel.runScheduledPendingTasks() >= 0) {
        throw new AssertionError("a timer is still set");
      }
    }
  }
}
