package dev.kvorum.server.http;

import dev.kvorum.node.call.CallAccount;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.net.SpilledRequest;
import dev.kvorum.server.tls.ClientCertificate;
import io.netty.channel.Channel;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A request being answered on its connection.
final class Exchange implements HttpExchange {
  private final Channel channel;
  private final HttpQuery query;
  private final RequestBody body;
  private final AnswerStream answer;
  private final Runnable toWebSocket;
  private final List<Runnable> whenClosed = new ArrayList<>();
  private final List<Runnable> whenOver = new ArrayList<>();
  /// The client sends the body only after `100 Continue`.
  private boolean holdsBodyBack;
  private boolean closed;
  private boolean over;

  /// @param toWebSocket upgrades the connection to a WebSocket
  Exchange(Channel channel, HttpQuery query, RequestBody body, AnswerStream answer, Runnable toWebSocket) {
    this.channel = channel;
    this.query = query;
    this.body = body;
    this.answer = answer;
    this.toWebSocket = toWebSocket;
    this.holdsBodyBack = query.headers().contains(HttpHeaderNames.EXPECT);
  }

  @Override
  public HttpQuery query() {
    return query;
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
    if (holdsBodyBack) {
      holdsBodyBack = false;
      channel.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
    }
    body.read(reader);
  }

  @Override
  public SpilledRequest spillBody(Runnable refuse) {
    return new SpilledRequest(channel, refuse);
  }

  @Override
  public void chargedTo(CallAccount call) {
    if (channel.pipeline().get(PacedWrites.class) instanceof PacedWrites output) { // unless the connection is closed
      output.chargedTo(call);
      whenOver(() -> output.chargedTo(null));
    }
  }

  /// Only the next read shows the end of the input. The loop reads before it runs a task that another task has
  /// scheduled.
  @Override
  public void unlessAbandoned(Runnable then) {
    Runnable check =
        () -> {
          if (closed || channel instanceof DuplexChannel socket && socket.isInputShutdown()) {
            channel.close();
          } else {
            then.run();
          }
        };
    channel.eventLoop().execute(() -> channel.eventLoop().schedule(check, 1, TimeUnit.MILLISECONDS));
  }

  @Override
  public void answerWith(String name, String value) {
    answer.addHeader(name, value);
  }

  @Override
  public void answer(HttpAnswer whole) {
    if (EventLoops.isCurrent(channel.eventLoop())) {
      settleBody();
      answer.answer(whole);
    } else {
      channel.eventLoop().execute(() -> answer(whole));
    }
  }

  @Override
  public HttpStream begin(HttpAnswer head) {
    settleBody();
    return answer.begin(head);
  }

  /// A withheld body may or may not still arrive, so the connection cannot be reused.
  private void settleBody() {
    if (holdsBodyBack) {
      answer.beLast();
    }
  }

  @Override
  public void whenClosed(Runnable then) {
    if (closed) {
      then.run();
    } else {
      whenClosed.add(then);
    }
  }

  @Override
  public void whenOver(Runnable then) {
    if (over) {
      then.run();
    } else {
      whenOver.add(then);
    }
  }

  /// Ends this exchange without a response. Further input is the body of a new exchange.
  void toWebSocket() {
    toWebSocket.run();
  }

  RequestBody body() {
    return body;
  }

  AnswerStream stream() {
    return answer;
  }

  /// The connection is gone.
  void closed() {
    closed = true;
    body.broken(new IOException("connection lost"));
    whenClosed.forEach(Runnable::run);
    whenClosed.clear();
    over();
  }

  /// The response has been sent or abandoned.
  void over() {
    over = true;
    whenOver.forEach(Runnable::run);
    whenOver.clear();
  }
}
