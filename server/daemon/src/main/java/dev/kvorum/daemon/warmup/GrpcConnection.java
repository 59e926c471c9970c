package dev.kvorum.daemon.warmup;

import static io.netty.handler.codec.http2.Http2Flags.ACK;
import static io.netty.handler.codec.http2.Http2Flags.END_HEADERS;
import static io.netty.handler.codec.http2.Http2Flags.END_STREAM;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.HashSet;
import java.util.Set;

/// A blocking gRPC client that sends the same kinds of frames as grpc-go: indexed and Huffman-coded headers with a new
/// timeout for each call, window updates and pings. The server then runs the code that real clients make it run.
///
/// It counts responses and does not decode them. It ignores the server's flow-control windows, so the requests between
/// two calls of [#awaitResponses] must be smaller than 32 KB together.
final class GrpcConnection implements Closeable {
  private static final int WINDOW_BYTES = 1 << 24;
  private static final int PING_EVERY_BYTES = 16 * 1024;
  private static final int HPACK_BUCKETS = 64;

  private final Socket socket;
  private final DataInputStream in;
  private final ByteBuf out = Unpooled.buffer();
  private final Http2HeadersEncoder hpack =
      new DefaultHttp2HeadersEncoder(Http2HeadersEncoder.NEVER_SENSITIVE, true, HPACK_BUCKETS, 0);
  /// The unary calls that have not ended, and those of them without a response message.
  private final Set<Integer> open = new HashSet<>();
  private final Set<Integer> unanswered = new HashSet<>();
  private int nextStream = 1;
  private int unacknowledgedBytes;

  GrpcConnection(Socket socket) throws IOException {
    this.socket = socket;
    this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    out.writeBytes(Http2CodecUtil.connectionPrefaceBuf());
    frame(6, Http2FrameTypes.SETTINGS, 0, 0)
        .writeShort(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE)
        .writeInt(WINDOW_BYTES);
    frame(4, Http2FrameTypes.WINDOW_UPDATE, 0, 0).writeInt(WINDOW_BYTES);
  }

  /// Queues a unary call.
  void call(Request request) throws IOException {
    int stream = start(request.path(), "grpc-timeout", (5_000_000 - nextStream) + "u");
    message(stream, request.message(), END_STREAM);
    open.add(stream);
    unanswered.add(stream);
  }

  /// Queues the start of a stream that never ends, with its first request. Returns the stream's ID.
  int openStream(Request request) throws IOException {
    int stream = start(request.path(), "hasleader", "true");
    send(stream, request);
    return stream;
  }

  /// Queues another request on a stream.
  void send(int stream, Request request) {
    message(stream, request.message(), 0);
  }

  private int start(String path, String header, String value) throws IOException {
    Http2Headers headers =
        new DefaultHttp2Headers(false)
            .method("POST")
            .scheme("http")
            .path(path)
            .authority("127.0.0.1:2379")
            .add("content-type", "application/grpc")
            .add("user-agent", "kvorum-warm-up")
            .add("te", "trailers")
            .add(header, value)
            .add("client-api-version", "3.7");
    int stream = nextStream;
    nextStream += 2;
    int start = out.writerIndex();
    try {
      hpack.encodeHeaders(stream, headers, frame(0, Http2FrameTypes.HEADERS, END_HEADERS, stream));
    } catch (Http2Exception e) {
      throw new IOException(e);
    }
    out.setMedium(start, out.writerIndex() - start - Http2CodecUtil.FRAME_HEADER_LENGTH);
    return stream;
  }

  private void message(int stream, byte[] message, int flags) {
    ByteBuf rest = Unpooled.buffer(5 + message.length).writeByte(0).writeInt(message.length).writeBytes(message);
    while (rest.isReadable()) {
      int length = Math.min(rest.readableBytes(), Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE);
      frame(length, Http2FrameTypes.DATA, length == rest.readableBytes() ? flags : 0, stream).writeBytes(rest, length);
    }
  }

  private ByteBuf frame(int length, int type, int flags, int stream) {
    return out.writeMedium(length).writeByte(type).writeByte(flags).writeInt(stream);
  }

  /// Sends what is queued, and reads until every unary call has ended.
  ///
  /// @throws IOException also if a call ended without a response
  void awaitResponses() throws IOException {
    out.readBytes(socket.getOutputStream(), out.readableBytes());
    out.clear();
    while (!open.isEmpty()) {
      readFrame();
    }
    if (!unanswered.isEmpty()) {
      throw new IOException("a request was rejected");
    }
    if (unacknowledgedBytes >= PING_EVERY_BYTES) {
      frame(4, Http2FrameTypes.WINDOW_UPDATE, 0, 0).writeInt(unacknowledgedBytes);
      frame(8, Http2FrameTypes.PING, 0, 0).writeLong(0);
      unacknowledgedBytes = 0;
    }
  }

  private void readFrame() throws IOException {
    int lengthAndType = in.readInt();
    int flags = in.readByte();
    int stream = in.readInt();
    int length = lengthAndType >>> 8;
    in.skipNBytes(length);
    switch ((byte) lengthAndType) {
      case Http2FrameTypes.DATA -> {
        unacknowledgedBytes += length;
        unanswered.remove(stream);
      }
      case Http2FrameTypes.HEADERS -> {
        if ((flags & END_STREAM) != 0) {
          open.remove(stream);
        }
      }
      case Http2FrameTypes.SETTINGS -> {
        if ((flags & ACK) == 0) {
          frame(0, Http2FrameTypes.SETTINGS, ACK, 0);
        }
      }
      case Http2FrameTypes.RST_STREAM -> open.remove(stream);
      default -> {}
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
