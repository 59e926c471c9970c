package dev.kvorum.server.http;

import dev.kvorum.api.Encoded;
import dev.kvorum.server.http2.HeaderBlock;
import dev.kvorum.server.http2.Http2Stream;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.util.concurrent.EventExecutor;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Writes a plain HTTP response to an HTTP/2 stream.
final class Http2Response implements HttpStream {
  /// HTTP/2 forbids these.
  private static final Set<String> CONNECTION_HEADERS = Set.of("connection", "keep-alive", "transfer-encoding");

  private final Http2Stream stream;
  private final EventExecutor loop;
  private final boolean headOnly;
  private final Runnable onEnd;
  private final Map<String, String> headers = new LinkedHashMap<>();
  private boolean begun;
  private @Nullable Runnable whenWritable;

  /// @param onEnd runs when the handler has written the whole response
  Http2Response(Http2Stream stream, EventExecutor loop, boolean headOnly, Runnable onEnd) {
    this.stream = stream;
    this.loop = loop;
    this.headOnly = headOnly;
    this.onEnd = onEnd;
  }

  boolean hasBegun() {
    return begun;
  }

  void addHeader(String name, String value) {
    headers.put(name.toLowerCase(Locale.ROOT), value);
  }

  void sendWhole(HttpAnswer answer) {
    if (answer.hasContentLength()) {
      addHeader("content-length", Integer.toString(answer.body().length));
    }
    begin(answer);
    end();
  }

  void begin(HttpAnswer head) {
    if (begun) {
      throw new IllegalStateException("answered already");
    }
    begun = true;
    head.headers().forEach(this::addHeader);
    addHeader("date", DateFormatter.format(new Date()));
    headers.keySet().removeAll(CONNECTION_HEADERS);
    HeaderBlock.Builder block = HeaderBlock.response(head.status());
    headers.forEach(block::add);
    stream.sendHeaders(block.build());
    send(head.body());
  }

  @Override
  public void write(ByteBuf piece) {
    send(ByteBufUtil.getBytes(piece));
    piece.release();
  }

  private void send(byte[] bytes) {
    if (!headOnly) {
      stream.sendData(Encoded.wrap(bytes));
    }
  }

  /// The connection flushes by itself.
  @Override
  public void flush() {}

  @Override
  public boolean isWritable() {
    return stream.isWritable();
  }

  @Override
  public void whenWritable(Runnable then) {
    if (isWritable()) {
      loop.execute(then); // not at once, or a caller that writes and waits in turn would recurse without end
    } else {
      whenWritable = then;
    }
  }

  @Override
  public void end() {
    whenWritable = null;
    stream.endData();
    if (!stream.isClosed()) {
      onEnd.run();
    }
  }

  @Override
  public void cut() {
    stream.reset(Http2Error.INTERNAL_ERROR);
  }

  void onWritable() {
    Runnable then = whenWritable;
    whenWritable = null;
    if (then != null) {
      then.run();
    }
  }

  void onClosed() {
    whenWritable = null;
  }
}
