package dev.kvorum.server.http;

import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.tls.ClientCertificate;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A request being answered on its connection.
final class Exchange implements HttpExchange {
  private final Channel channel;
  private final HttpQuery query;
  private final RequestBody body;
  private final AnswerStream answer;
  private final Runnable toWebSocket;
  private final List<Runnable> whenClosed = new ArrayList<>();
  private final List<Runnable> whenOver = new ArrayList<>();
  /// The client sends the body once it is told that somebody wants it.
  private boolean holdsBodyBack;
  private boolean closed;
  private boolean over;

  /// @param toWebSocket has the client go on in a WebSocket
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
  public @Nullable String certificateName() {
    return ClientCertificate.nameOf(channel);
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

  /// Nobody can tell whether a body that was held back will come still.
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

  /// This exchange ends unanswered; what the client says from now on is the body of another.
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

  /// The answer has left, or will not.
  void over() {
    over = true;
    whenOver.forEach(Runnable::run);
    whenOver.clear();
  }
}
