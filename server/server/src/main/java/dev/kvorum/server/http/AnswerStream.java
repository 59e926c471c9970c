package dev.kvorum.server.http;

import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.IdleTimeout;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import java.nio.channels.SocketChannel;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes the response to one request, for as long as the client reads it.
final class AnswerStream implements HttpStream {
  private static final int FRAMED_BYTES_MAX = 16 << 10;

  private final Channel channel;
  private final IdleTimeout stall;
  private final WhenWhole whenWhole;
  private final HttpVersion version;
  private final boolean headOnly;
  private final Map<String, String> headers = new LinkedHashMap<>();
  private boolean persistent;
  private boolean begun;
  private volatile boolean ended;
  /// Writes that the socket has not taken yet.
  private final AtomicInteger unread = new AtomicInteger();
  /// Takes bytes that have their framing already. Null unless the response is in chunks.
  private @Nullable ChannelHandlerContext afterChunks;

  private @Nullable DirectOutput direct;
  private @Nullable Runnable whenWritable;

  /// Notified when the whole response has been sent.
  @FunctionalInterface
  interface WhenWhole {
    /// @param persistent whether the connection can be reused
    void left(boolean persistent);
  }

  /// @param stall waits for the client to read
  AnswerStream(Channel channel, HttpRequest request, IdleTimeout stall, WhenWhole whenWhole) {
    this.channel = channel;
    this.stall = stall;
    this.whenWhole = whenWhole;
    this.version = isOld(request) ? HttpVersion.HTTP_1_0 : HttpVersion.HTTP_1_1;
    this.headOnly = request.method().equals(HttpMethod.HEAD);
    this.persistent = HttpUtil.isKeepAlive(request);
  }

  static boolean isOld(HttpRequest request) {
    return request.protocolVersion().compareTo(HttpVersion.HTTP_1_1) < 0;
  }

  void addHeader(String name, String value) {
    headers.put(name, value);
  }

  /// The connection will be closed behind the answer.
  void beLast() {
    persistent = false;
  }

  boolean hasBegun() {
    return begun;
  }

  /// Whether it has begun, and not ended.
  boolean isUnderWay() {
    return begun && !ended;
  }

  void answer(HttpAnswer answer) {
    headers.putAll(answer.headers());
    if (answer.hasContentLength()) {
      headers.put("Content-Length", Integer.toString(answer.body().length));
    }
    writeHead(answer.status());
    write(Unpooled.wrappedBuffer(answer.body()));
    end();
  }

  HttpStream begin(HttpAnswer head) {
    headers.putAll(head.headers());
    if (!headers.containsKey("Content-Length")) {
      if (version.equals(HttpVersion.HTTP_1_1)) {
        headers.put("Transfer-Encoding", "chunked");
        if (channel.pipeline().get(WebSocketCodec.class) == null) {
          afterChunks = channel.pipeline().context(HttpServerCodec.class);
        }
      } else {
        beLast(); // closing the connection marks the end of the response
      }
    }
    writeHead(head.status());
    write(Unpooled.wrappedBuffer(head.body()));
    flush();
    return this;
  }

  private void writeHead(int status) {
    if (begun) {
      throw new IllegalStateException("answered already");
    }
    begun = true;
    DefaultHttpResponse response = new DefaultHttpResponse(version, HttpResponseStatus.valueOf(status));
    HttpHeaders all = response.headers();
    headers.forEach(all::set);
    all.set("Date", DateFormatter.format(new Date()));
    if (!persistent) {
      all.set("Connection", "close");
    } else if (version.equals(HttpVersion.HTTP_1_0)) {
      all.set("Connection", "keep-alive");
    }
    watch(channel.write(response));
  }

  @Override
  public void write(ByteBuf piece) {
    if (headOnly || ended) {
      piece.release();
      return;
    }
    writeRestOfDirect();
    if (piece.readableBytes() > LargePiece.PART_BYTES) {
      LargePiece.write(channel, piece, headers.containsKey("Transfer-Encoding"), this::watch);
    } else if (piece.isReadable() && piece.readableBytes() <= FRAMED_BYTES_MAX && afterChunks != null) {
      watch(afterChunks.write(Chunk.of(piece, channel.alloc()::ioBuffer)));
    } else if (piece.isReadable()) {
      watch(channel.write(new DefaultHttpContent(piece)));
    } else {
      piece.release();
    }
  }

  /// Only for chunks, and only if no handler but that of TLS stands between the HTTP layer and the socket.
  @Override
  public @Nullable DirectOutput direct() {
    List<ChannelHandler> handlers = List.copyOf(channel.pipeline().toMap().values());
    if (direct == null
        && !headOnly
        && afterChunks != null
        && handlers.stream().dropWhile(SslHandler.class::isInstance).findFirst().orElse(null) instanceof HeaderCharge
        && channel.unsafe() instanceof AbstractNioChannel.NioUnsafe nio
        && nio.ch() instanceof SocketChannel socket) {
      TlsRecords tls = handlers.getFirst() instanceof SslHandler handler ? new TlsRecords(handler.engine()) : null;
      ChannelHandlerContext beforeSocket = channel.pipeline().firstContext();
      Consumer<ByteBuf> writeAsItIs =
          bytes -> {
            watch(beforeSocket.write(bytes));
            flush();
          };
      direct =
          new DirectOutput(socket, tls, channel.eventLoop(), () -> !ended && unread.get() == 0, writeAsItIs, this::cut);
    }
    return direct;
  }

  private void writeRestOfDirect() {
    if (direct != null) {
      direct.writeRest();
    }
  }

  private void watch(ChannelFuture written) {
    unread.incrementAndGet();
    written.addListener(
        left -> {
          if (unread.decrementAndGet() == 0) {
            stall.end();
          } else if (stall.isWaiting()) {
            stall.begin();
          }
        });
  }

  @Override
  public void flush() {
    channel.flush();
    if (unread.get() > 0 && !stall.isWaiting()) {
      stall.begin();
    }
  }

  @Override
  public boolean isWritable() {
    return channel.isWritable();
  }

  @Override
  public void whenWritable(Runnable then) {
    flush();
    if (isWritable()) {
      channel.eventLoop().execute(then); // deferred, because a writer that waits again would recurse without end
    } else {
      whenWritable = then;
    }
  }

  void writabilityChanged() {
    Runnable then = whenWritable;
    if (then != null && isWritable()) {
      whenWritable = null;
      then.run();
    }
  }

  @Override
  public void end() {
    if (ended) {
      return;
    }
    ended = true;
    whenWritable = null;
    writeRestOfDirect();
    ChannelFuture last = channel.write(LastHttpContent.EMPTY_LAST_CONTENT);
    watch(last);
    flush();
    last.addListener(left -> whenWhole.left(persistent && left.isSuccess()));
  }

  @Override
  public void cut() {
    ended = true;
    whenWritable = null;
    Connections.cut(channel);
  }
}
