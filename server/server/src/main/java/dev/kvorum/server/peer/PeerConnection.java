package dev.kvorum.server.peer;

import dev.kvorum.api.tls.TlsFailure;
import dev.kvorum.server.http.HttpStream;
import dev.kvorum.server.peer.PeerClient.Deadlines;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A connection to another member: one request and its answer at a time. On its loop.
///
/// As [HttpStream] it is the body of the request under way.
final class PeerConnection extends ChannelInboundHandlerAdapter implements HttpStream {
  /// The number of timeout checks within one timeout.
  private static final int LOOKS = 4;

  private static final Runnable NOTHING = () -> {};

  private final Channel channel;
  /// Response chunks that arrived before the reader had room.
  private final Deque<HttpContent> ahead = new ArrayDeque<>();

  private final Runnable readerReady = this::next;

  private Deadlines deadlines = new Deadlines(0, 0, 0);
  private @Nullable AnswerReader reader;
  private @Nullable Future<?> watch;
  private Runnable whenFree = NOTHING;
  private Runnable whenWritable = NOTHING;
  private boolean requestWhole;
  private boolean informational;
  private boolean readerBusy;
  private boolean delivering;
  private boolean persistent;
  private long heardNanos;
  private long takenNanos;
  private long unsentBytes;

  PeerConnection(Channel channel) {
    this.channel = channel;
  }

  /// Sends `request`, whose answer goes to `answerReader`.
  ///
  /// @param free runs when another exchange may follow; else the connection closes itself
  void exchange(PeerRequest request, Deadlines limits, AnswerReader answerReader, Runnable free) {
    reader = answerReader;
    deadlines = limits;
    whenFree = free;
    whenWritable = NOTHING;
    requestWhole = request.body() != null;
    readerBusy = false;
    heardNanos = System.nanoTime();
    takenNanos = heardNanos;
    unsentBytes = 0;
    look();
    channel.writeAndFlush(message(request), channel.voidPromise());
    answerReader.connected(this);
  }

  private static HttpRequest message(PeerRequest request) {
    byte[] body = request.body();
    HttpRequest message =
        body == null
            ? new DefaultHttpRequest(HttpVersion.HTTP_1_1, request.method(), request.path())
            : new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1, request.method(), request.path(), Unpooled.wrappedBuffer(body));
    // the path of a socket is no name of a host
    message.headers().set(HttpHeaderNames.HOST, request.member().isUnix() ? "localhost" : request.member().address());
    request.headers().forEach(message.headers()::set);
    if (body == null) {
      message.headers().set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
    } else if (body.length > 0 || !request.method().equals(HttpMethod.GET)) {
      message.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, body.length);
    }
    return message;
  }

  // ---- Deadlines

  private void look() {
    long everyNanos = Math.min(deadlines.readNanos(), deadlines.writeNanos()) / LOOKS;
    long dueNanos = System.nanoTime() + everyNanos;
    watch = channel.eventLoop().schedule(() -> lookAgain(dueNanos), everyNanos, TimeUnit.NANOSECONDS);
  }

  /// A check judges the time at which it was due. After a pause of this process, the socket can hold unread messages,
  /// such as those that tell a leader of the next term.
  private void lookAgain(long dueNanos) {
    long now = System.nanoTime();
    long unsent = unsentBytes();
    if (unsent == 0 || unsent != unsentBytes) {
      takenNanos = now;
      unsentBytes = unsent;
    }
    if (!requestWhole || unsent > 0 || readerBusy) {
      heardNanos = now; // nothing is due from the other side
    }
    if (dueNanos - takenNanos >= deadlines.writeNanos()) {
      fail(new IOException("write tcp " + ends() + ": i/o timeout"));
    } else if (dueNanos - heardNanos >= deadlines.readNanos()) {
      fail(new IOException("read tcp " + ends() + ": i/o timeout"));
    } else {
      look();
    }
  }

  private long unsentBytes() {
    ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
    return waiting == null ? 0 : waiting.totalPendingWriteBytes() - waiting.currentProgress();
  }

  /// As Go names a connection in its errors.
  private String ends() {
    return (channel.localAddress() + "->" + channel.remoteAddress()).replace("/", "");
  }

  // ---- The request's body

  @Override
  public void write(ByteBuf piece) {
    if (requestWhole || reader == null) {
      piece.release(); // the answer came first, or nothing will
    } else {
      channel.write(new DefaultHttpContent(piece), channel.voidPromise());
    }
  }

  @Override
  public void flush() {
    channel.flush();
  }

  @Override
  public boolean isWritable() {
    return channel.isWritable();
  }

  @Override
  public void whenWritable(Runnable then) {
    channel.flush();
    whenWritable = then;
    if (channel.isWritable()) {
      channel.eventLoop().execute(this::nowWritable);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    nowWritable();
  }

  private void nowWritable() {
    if (channel.isWritable() && reader != null) {
      Runnable then = whenWritable;
      whenWritable = NOTHING;
      then.run();
    }
  }

  @Override
  public void end() {
    if (!requestWhole && reader != null) {
      requestWhole = true;
      channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT, channel.voidPromise());
    }
  }

  @Override
  public void cut() {
    fail(new IOException("the request was cut short"));
  }

  // ---- The answer

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    heardNanos = System.nanoTime();
    if (reader == null || ((HttpObject) message).decoderResult().isFailure()) {
      ReferenceCountUtil.release(message);
      fail(new IOException("malformed HTTP response"));
      return;
    }
    if (message instanceof HttpResponse head) {
      informational = head.status().codeClass() == HttpStatusClass.INFORMATIONAL;
      persistent = HttpUtil.isKeepAlive(head);
      if (!informational) {
        takeHead(head, reader);
      }
    }
    if (message instanceof HttpContent content) {
      if (informational) {
        content.release();
      } else {
        ahead.add(content);
        deliver();
      }
    }
  }

  private void takeHead(HttpResponse head, AnswerReader by) {
    by.head(head.status().code(), head.headers());
    if (reader == by && by.isStream() && HttpUtil.isTransferEncodingChunked(head)) {
      persistent = false;
      channel.pipeline().replace(HttpClientCodec.class, "chunks", new ChunkDecoder());
    }
  }

  /// Hands over what has come, until the reader wants no more for now.
  private void deliver() {
    if (delivering) {
      return; // the reader is ready again at once; the loop below goes on
    }
    delivering = true;
    try {
      while (!readerBusy && reader != null && !ahead.isEmpty()) {
        HttpContent next = ahead.remove();
        boolean last = next instanceof LastHttpContent;
        if (next.content().isReadable()) {
          if (last) {
            ahead.addFirst(LastHttpContent.EMPTY_LAST_CONTENT);
          }
          readerBusy = true;
          reader.piece(next.content(), readerReady);
        } else {
          next.release();
          if (last) {
            finish(reader);
          }
        }
      }
    } finally {
      delivering = false;
    }
    if (channel.config().isAutoRead() == readerBusy) {
      channel.config().setAutoRead(!readerBusy);
    }
  }

  private void next() {
    readerBusy = false;
    deliver();
  }

  private void finish(AnswerReader done) {
    boolean free = persistent && requestWhole && channel.isActive();
    release();
    if (free) {
      whenFree.run();
    } else {
      channel.close();
    }
    done.ended();
  }

  // ---- The end

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    fail(new EOFException("unexpected EOF"));
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (TlsFailure.isOne(cause)) {
      fail(TlsFailure.of(cause)); // a TLS rejection can arrive after the request has begun
      return;
    }
    String why = cause instanceof ClosedChannelException ? "connection lost" : String.valueOf(cause.getMessage());
    fail(new IOException("read tcp " + ends() + ": " + why, cause));
  }

  private void fail(IOException why) {
    AnswerReader failed = reader;
    close();
    if (failed != null) {
      failed.broken(why);
    }
  }

  /// Ends the exchange of `answerReader`, if it is still running.
  void abandon(AnswerReader answerReader) {
    if (reader == answerReader) {
      close();
    }
  }

  /// Closes the connection without further callbacks.
  void close() {
    release();
    channel.close();
  }

  private void release() {
    reader = null;
    whenWritable = NOTHING;
    if (watch != null) {
      watch.cancel(false);
      watch = null;
    }
    ahead.forEach(HttpContent::release);
    ahead.clear();
  }

  /// For a connection that has had no request.
  void beginIdle() {
    heardNanos = System.nanoTime();
  }

  /// Whether it is open and was last used no longer ago than that.
  boolean isIdleNoLongerThan(long nanos) {
    return reader == null && channel.isActive() && System.nanoTime() - heardNanos <= nanos;
  }
}
