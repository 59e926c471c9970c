package dev.kvorum.server.http;

import dev.kvorum.node.call.CallAccount;
import dev.kvorum.server.http2.HeaderBlock;
import dev.kvorum.server.http2.Http2Connection;
import dev.kvorum.server.http2.Http2Stream;
import dev.kvorum.server.http2.StreamListener;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.net.IdleTimeout;
import dev.kvorum.server.net.SpilledRequest;
import dev.kvorum.server.tls.ClientCertificate;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A plain HTTP request on an HTTP/2 stream.
final class Http2Exchange implements HttpExchange, StreamListener {
  private static final Logger LOG = LoggerFactory.getLogger(Http2Exchange.class);
  private static final HeaderBlock CONTINUE = HeaderBlock.response(100).build();
  private static final int PIECE_BYTES_MAX = 64 * 1024;

  private final Channel channel;
  private final Http2Stream stream;
  private final HttpRequest request;
  private final RequestCharge charge;
  private final IdleTimeout bodyTimeout;
  private final RequestBody body;
  private final Http2Response response;
  private final List<Runnable> whenClosed = new ArrayList<>();
  private final List<Runnable> whenOver = new ArrayList<>();
  /// Null if the request is malformed.
  private @Nullable HttpQuery query;
  /// Null unless the response is that of a call.
  private @Nullable CallAccount account;

  private boolean pieceWanted;
  /// The request has ended, and [#body] has not been told yet.
  private boolean endPending;
  private boolean discardsBody;
  private boolean closed;

  Http2Exchange(
      Http2Connection connection, Http2Stream stream, HttpRequest request, RequestCharge charge,
      HttpDeadlines deadlines) {
    this.channel = connection.channel();
    this.stream = stream;
    this.request = request;
    this.charge = charge;
    this.bodyTimeout = new IdleTimeout(channel.eventLoop(), deadlines.silenceNanos(), this::stopWaitingForBody);
    this.body = new RequestBody(this::wantPiece, bodyTimeout);
    boolean headOnly = request.method().equals(HttpMethod.HEAD);
    this.response = new Http2Response(stream, channel.eventLoop(), headOnly, this::discardBody);
  }

  void start(HttpHandler handler) {
    try {
      HttpAnswer refusal = Malformed.refusal(request);
      if (refusal == null) {
        query = HttpQuery.of(request, channel.eventLoop());
        handler.handle(this);
      } else {
        answer(refusal);
      }
    } catch (RuntimeException e) {
      LOG.atError().addKeyValue("path", query == null ? "" : query.path()).setCause(e)
          .log("a request could not be answered");
      response.cut();
    }
  }

  /// Whether the handler has asked for the body. On a port for clients, only the gateway does.
  boolean hasBodyReader() {
    return body.hasReader();
  }

  // ---- HttpExchange ----

  @Override
  public HttpQuery query() {
    return Objects.requireNonNull(query);
  }

  @Override
  public SocketAddress remote() {
    return channel.remoteAddress();
  }

  @Override
  public boolean isSecure() {
    return channel.pipeline().get(SslHandler.class) != null;
  }

  @Override
  public ClientCertificate certificate() {
    return ClientCertificate.of(channel);
  }

  @Override
  public boolean hasCertificate() {
    return ClientCertificate.isShown(channel);
  }

  @Override
  public void read(BodyReader reader) {
    if (request.headers().contains(HttpHeaderNames.EXPECT) && !response.hasBegun()) {
      stream.sendHeaders(CONTINUE);
    }
    body.read(reader);
  }

  @Override
  public SpilledRequest spillBody(Runnable refuse) {
    return new SpilledRequest(channel, refuse);
  }

  @Override
  public void chargedTo(CallAccount call) {
    account = call;
  }

  @Override
  public void answerWith(String name, String value) {
    response.addHeader(name, value);
  }

  @Override
  public void answer(HttpAnswer whole) {
    if (!EventLoops.isCurrent(channel.eventLoop())) {
      channel.eventLoop().execute(() -> answer(whole));
    } else if (!closed && charge.addResponse(whole.body().length)) {
      response.sendWhole(whole);
    } else {
      stream.reset(Http2Error.ENHANCE_YOUR_CALM);
    }
  }

  @Override
  public HttpStream begin(HttpAnswer head) {
    response.begin(head);
    return response;
  }

  @Override
  public void whenClosed(Runnable then) {
    if (!closed) {
      whenClosed.add(then);
    } else if (!stream.isResponseComplete()) {
      then.run();
    }
  }

  @Override
  public void whenOver(Runnable then) {
    if (closed) {
      then.run();
    } else {
      whenOver.add(then);
    }
  }

  // ---- The request's body ----

  private void wantPiece() {
    if (closed) {
      bodyTimeout.stop();
    } else if (endPending) {
      endPending = false;
      body.came(LastHttpContent.EMPTY_LAST_CONTENT);
    } else {
      pieceWanted = true;
      stream.resumeReading();
    }
  }

  /// Some clients fail if their request is reset while they send it, so a limited amount is read and discarded.
  private void discardBody() {
    discardsBody = true;
    if (!body.passOver()) {
      stopWaitingForBody();
    }
  }

  private void stopWaitingForBody() {
    stream.reset(stream.isResponseComplete() ? Http2Error.NO_ERROR : Http2Error.CANCEL);
  }

  @Override
  public void onData(ByteBuf data) {
    while (pieceWanted && data.isReadable() && !stream.isClosed()) {
      pieceWanted = false;
      byte[] piece = new byte[Math.min(data.readableBytes(), PIECE_BYTES_MAX)];
      data.readBytes(piece);
      body.came(new DefaultHttpContent(Unpooled.wrappedBuffer(piece)));
      if (discardsBody) {
        discardBody();
      }
    }
  }

  @Override
  public long unfinishedBytes() {
    return body.unfinishedBytes();
  }

  @Override
  public void onEndOfData() {
    endPending = true;
    if (pieceWanted) {
      wantPiece();
    }
  }

  @Override
  public boolean holdsBudget() {
    return account != null && account.holdsBudget();
  }

  @Override
  public void onOutputSpilled() {
    Objects.requireNonNull(account).outputSpilled();
  }

  @Override
  public void onWritable() {
    response.onWritable();
  }

  @Override
  public void onClosed() {
    closed = true;
    bodyTimeout.stop();
    response.onClosed();
    if (!stream.isResponseComplete()) {
      body.broken(new IOException("stream closed"));
      whenClosed.forEach(Runnable::run);
    }
    whenOver.forEach(Runnable::run);
  }
}
