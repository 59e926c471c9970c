package dev.kvorum.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.RealWorld;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.node.call.CallListener;
import dev.kvorum.server.http.HttpDeadlines;
import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.server.http.HttpFront;
import dev.kvorum.server.net.SpillFile;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/// A client of a [Front] without a socket or a real clock. It describes each frame of the server in one line of text.
final class TestConnection implements AutoCloseable {
  static final int MESSAGE_BYTES_MAX = 200_000;
  /// With this budget, a stream's window is 64 KiB.
  static final int BUDGET_BYTES = 1 << 20;
  static final GrpcLimits LIMITS =
      new GrpcLimits(
          MESSAGE_BYTES_MAX, 0, TimeUnit.SECONDS.toNanos(5), TimeUnit.HOURS.toNanos(2), TimeUnit.SECONDS.toNanos(20));

  private static final int FRAME_BYTES_MAX = Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;

  final MemoryBudget memory = new MemoryBudget(BUDGET_BYTES);
  final EmbeddedChannel channel = new EmbeddedChannel();
  final Front front;
  final List<RecordedCall> calls = new ArrayList<>();
  final List<HttpExchange> exchanges = new ArrayList<>();
  /// The number of writes that the server has made to its channel.
  int writes;

  /// What the connection's window still allows, by the frames that [#read] has seen. It leaves these frames out.
  long window = Http2CodecUtil.DEFAULT_WINDOW_SIZE;

  private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
  private final DefaultHttp2FrameReader reader =
      new DefaultHttp2FrameReader(new DefaultHttp2HeadersDecoder(true, 1 << 20));
  private final ChannelHandlerContext readerContext =
      new EmbeddedChannel(new ChannelInboundHandlerAdapter()).pipeline().firstContext();
  private final ByteBuf received = Unpooled.buffer();
  private final Map<Integer, ByteArrayOutputStream> data = new HashMap<>();
  private final List<String> frames = new ArrayList<>();

  TestConnection() {
    this(LIMITS, true);
  }

  TestConnection(GrpcLimits limits, boolean alsoHttp) {
    this(limits, alsoHttp, TestConnection::hangingFile, call -> {});
  }

  /// Nothing reaches this file, so output stays in memory.
  private static SpillFile hangingFile(MemoryBudget memory) {
    return new SpillFile(Path.of("unused"), memory, Long.MAX_VALUE, task -> {}, RealWorld.CLOCK);
  }

  /// @param onStart runs first for each call
  TestConnection(
      GrpcLimits limits, boolean alsoHttp, Function<MemoryBudget, SpillFile> newFile, Consumer<GrpcCall> onStart) {
    channel.freezeTime();
    Function<GrpcCall, CallListener> start =
        call -> {
          onStart.accept(call);
          return RecordedCall.addTo(calls, call);
        };
    front = new Front(start, limits, memory, newFile.apply(memory));
    if (alsoHttp) {
      front.serveGrpcAndHttp(channel.pipeline(), new HttpFront(exchanges::add, memory, HttpDeadlines.OF_CLIENTS));
    } else {
      front.serveGrpc(channel.pipeline());
    }
    channel.writeInbound(Http2CodecUtil.connectionPrefaceBuf());
    frame(Http2FrameTypes.SETTINGS, 0, 0, new byte[0]);
    read();
    writes = 0;
  }

  void frame(int type, int flags, int stream, byte[] payload) {
    if (channel.isOpen()) {
      channel.writeInbound(addFrame(Unpooled.buffer(), type, flags, stream, payload));
    }
  }

  /// Sends one frame with `payload` on each of `streams`. The server gets no chance to write in between.
  void dataInOneRead(byte[] payload, int... streams) {
    ByteBuf frames = Unpooled.buffer();
    for (int stream : streams) {
      addFrame(frames, Http2FrameTypes.DATA, 0, stream, payload);
    }
    channel.writeInbound(frames);
  }

  private ByteBuf addFrame(ByteBuf out, int type, int flags, int stream, byte[] payload) {
    window -= type == Http2FrameTypes.DATA ? payload.length : 0;
    return out.writeMedium(payload.length).writeByte(type).writeByte(flags).writeInt(stream).writeBytes(payload);
  }

  void headers(int stream, boolean end, String... namesAndValues) {
    Http2Headers headers = new DefaultHttp2Headers(false);
    for (int i = 0; i < namesAndValues.length; i += 2) {
      headers.add(namesAndValues[i], namesAndValues[i + 1]);
    }
    ByteBuf block = Unpooled.buffer();
    try {
      encoder.encodeHeaders(stream, headers, block);
    } catch (Http2Exception e) {
      throw new AssertionError(e);
    }
    frame(Http2FrameTypes.HEADERS, end ? 5 : 4, stream, ByteBufUtil.getBytes(block));
  }

  /// Sends the headers of a gRPC request, with further names and values.
  void grpc(int stream, String... more) {
    List<String> all =
        new ArrayList<>(
            List.of(
                ":method", "POST", ":scheme", "http", ":path", "/a.B/C", ":authority", "a", "content-type",
                "application/grpc", "te", "trailers"));
    all.addAll(List.of(more));
    headers(stream, false, all.toArray(String[]::new));
  }

  RecordedCall call(int stream, String... more) {
    int before = calls.size();
    grpc(stream, more);
    assertThat(calls).hasSize(before + 1);
    return calls.getLast();
  }

  HttpExchange http(int stream, String method, boolean end) {
    headers(stream, end, ":method", method, ":scheme", "http", ":path", "/page?a=b", ":authority", "a");
    return exchanges.getLast();
  }

  void data(int stream, byte[] bytes, boolean end) {
    ByteBuf rest = Unpooled.wrappedBuffer(bytes);
    do {
      byte[] part = ByteBufUtil.getBytes(rest.readSlice(Math.min(rest.readableBytes(), FRAME_BYTES_MAX)));
      frame(Http2FrameTypes.DATA, end && !rest.isReadable() ? 1 : 0, stream, part);
    } while (rest.isReadable());
  }

  static byte[] message(int flag, byte[] content) {
    return ByteBuffer.allocate(5 + content.length).put((byte) flag).putInt(content.length).put(content).array();
  }

  static byte[] message(String content) {
    return message(0, content.getBytes(StandardCharsets.UTF_8));
  }

  void windowUpdate(int stream, int bytes) {
    frame(Http2FrameTypes.WINDOW_UPDATE, 0, stream, ByteBuffer.allocate(4).putInt(bytes).array());
  }

  void setting(char id, int value) {
    frame(Http2FrameTypes.SETTINGS, 0, 0, ByteBuffer.allocate(6).putChar(id).putInt(value).array());
  }

  void reset(int stream) {
    frame(Http2FrameTypes.RST_STREAM, 0, stream, new byte[] {0, 0, 0, 8});
  }

  void ping() {
    frame(Http2FrameTypes.PING, 0, 0, new byte[8]);
  }

  /// Acts as if the socket's buffer were full, or had room again.
  void setReading(boolean reading) {
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, reading);
  }

  void advance(Duration time) {
    channel.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
    channel.runPendingTasks();
  }

  /// Runs the event loop, and returns the frames that the server has sent since the last call.
  List<String> read() {
    channel.runPendingTasks();
    for (ByteBuf bytes = channel.readOutbound(); bytes != null; bytes = channel.readOutbound()) {
      writes++;
      received.writeBytes(bytes);
      bytes.release();
    }
    try {
      reader.readFrame(readerContext, received, new Describer());
    } catch (Http2Exception e) {
      throw new AssertionError("the server has sent an invalid frame", e);
    }
    List<String> sinceLast = List.copyOf(frames);
    frames.clear();
    return sinceLast;
  }

  /// All data that [#read] has seen on a stream.
  byte[] dataOf(int stream) {
    return data.getOrDefault(stream, new ByteArrayOutputStream()).toByteArray();
  }

  /// Closes the connection, and checks that every call has been closed once and that no memory is held.
  @Override
  public void close() {
    channel.finishAndReleaseAll();
    for (RecordedCall call : calls) {
      assertThat(call.events).endsWith("closed").containsOnlyOnce("closed");
    }
    assertThat(memory.usedBytes()).as("bytes still held").isZero();
    assertThat(memory.connectionBytes()).isZero();
  }

  private final class Describer extends Http2FrameAdapter {
    @Override
    public void onHeadersRead(ChannelHandlerContext context, int id, Http2Headers headers, int padding, boolean end) {
      headers.remove("date");
      StringBuilder line = new StringBuilder(id + " HEADERS");
      headers.forEach(field -> line.append(' ').append(field.getKey()).append('=').append(field.getValue()));
      frames.add(line + (end ? " END" : ""));
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int id, ByteBuf bytes, int padding, boolean end) {
      data.computeIfAbsent(id, none -> new ByteArrayOutputStream()).writeBytes(ByteBufUtil.getBytes(bytes));
      frames.add(id + " DATA " + bytes.readableBytes() + (end ? " END" : ""));
      return 0;
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext context, int id, long code) {
      frames.add(id + " RESET " + Http2Error.valueOf(code));
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext context, int id, int increment) {
      if (id == 0) {
        window += increment;
      } else {
        frames.add(id + " WINDOW " + increment);
      }
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) {
      frames.add("SETTINGS window=" + settings.initialWindowSize());
    }

    @Override
    public void onSettingsAckRead(ChannelHandlerContext context) {
      frames.add("SETTINGS ACK");
    }

    @Override
    public void onPingRead(ChannelHandlerContext context, long payload) {
      frames.add("PING " + payload);
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext context, long payload) {
      frames.add("PING ACK");
    }

    @Override
    public void onGoAwayRead(ChannelHandlerContext context, int lastId, long code, ByteBuf reason) {
      frames.add("GOAWAY " + lastId + " " + Http2Error.valueOf(code) + " " + reason.toString(StandardCharsets.UTF_8));
    }
  }
}
