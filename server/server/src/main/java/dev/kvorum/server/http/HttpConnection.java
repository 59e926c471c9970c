package dev.kvorum.server.http;

import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.Drainable;
import dev.kvorum.server.net.IdleTimeout;
import dev.kvorum.server.net.LingeringClose;
import dev.kvorum.server.net.MemoryHolder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the requests of one connection in order. It is the last handler of the pipeline, after a codec.
///
/// It reads only on demand. During a response it reads a little ahead, because only a read detects that the client has
/// closed the connection.
final class HttpConnection extends ChannelInboundHandlerAdapter implements ReadAhead.Taker, Drainable, MemoryHolder {
  private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

  /// A closed connection looks like a half-closed one, so its request is abandoned if its response takes longer.
  static final long HALF_CLOSED_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Channel channel;
  private final HttpHandler handler;
  private final Consumer<Reading> watch;
  private final ReadAhead input;
  private final boolean keepsIdle;
  private final IdleTimeout forHead;
  private final IdleTimeout forBody;
  private final IdleTimeout forReader;
  private final IdleTimeout forAnswer;
  private @Nullable Exchange current;
  /// The answer to [#current] has left.
  private boolean answered;
  /// When the request of [#current] was complete.
  private long wholeNanos;
  private @Nullable HttpRequest next;
  /// The last answer has left, so further requests are ignored.
  private boolean closing;

  /// What is being read.
  enum Reading {
    HEAD,
    BODY,
    /// The next request, while one is being answered.
    AHEAD
  }

  /// @param watch is told which part of a request is being read
  HttpConnection(Channel channel, HttpHandler handler, HttpDeadlines deadlines, Consumer<Reading> watch) {
    this.channel = channel;
    this.handler = handler;
    this.watch = watch;
    this.input = new ReadAhead(channel, this);
    this.keepsIdle = deadlines.keepsIdle();
    Runnable cut = () -> Connections.cut(channel);
    this.forHead = new IdleTimeout(channel.eventLoop(), deadlines.headNanos(), cut);
    this.forBody = new IdleTimeout(channel.eventLoop(), deadlines.silenceNanos(), cut);
    this.forReader = new IdleTimeout(channel.eventLoop(), deadlines.stallNanos(), cut);
    this.forAnswer = new IdleTimeout(channel.eventLoop(), HALF_CLOSED_NANOS, this::abandon);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    channel.config().setAutoRead(false);
    channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true); // `nc -N` waits for its answer
    awaitRequest();
  }

  @Override
  public long bufferedBytes() {
    return input.heldBytes();
  }

  @Override
  public long waitingBytes() {
    return current == null ? 0 : current.body().unfinishedBytes();
  }

  // ---- One request after the other ----

  private void awaitRequest() {
    current = null;
    HttpRequest request = next;
    next = null;
    if (request != null) {
      begin(request);
    } else {
      watch.accept(Reading.HEAD);
      if (!keepsIdle) {
        forHead.begin();
      }
      input.ask();
    }
  }

  private void begin(HttpRequest request) {
    forHead.end();
    watch.accept(Reading.BODY);
    answered = false;
    if (input.hasEnded()) {
      forAnswer.begin();
    }
    AnswerStream answer = new AnswerStream(channel, request, forReader, this::answered);
    HttpAnswer refusal = Malformed.refusal(request);
    if (refusal != null) {
      answer.beLast();
      answer.answer(refusal);
      return;
    }
    HttpQuery query = HttpQuery.of(request, channel.eventLoop());
    RequestBody body = new RequestBody(input::ask, forBody);
    Exchange exchange = new Exchange(channel, query, body, answer, () -> toWebSocket(request));
    current = exchange;
    try {
      handler.handle(exchange);
    } catch (RuntimeException e) {
      LOG.atError().addKeyValue("path", exchange.query().path()).setCause(e).log("a request could not be answered");
      Connections.cut(channel);
    }
    boolean hasBody = HttpUtil.isTransferEncodingChunked(request) || HttpUtil.getContentLength(request, 0L) > 0;
    if (exchange == current && !hasBody) {
      input.ask(); // codecs report the end of a request separately
    }
  }

  private void answered(boolean persistent) {
    answered = true;
    if (current != null) {
      current.over();
    }
    if (persistent && current != null) {
      goOn(current);
    } else {
      closeAfterAnswer();
    }
  }

  private void closeAfterAnswer() {
    if (!closing) {
      closing = true;
      LingeringClose.start(channel);
    }
  }

  @Override
  public void drain() {
    if (current == null && !closing) {
      channel.close();
    } else if (current != null && !answered) {
      current.stream().beLast();
    } else {
      closeAfterAnswer();
    }
  }

  /// Treats further input as the body of an equivalent POST request.
  private void toWebSocket(HttpRequest asked) {
    input.release();
    begin(WebSocketCodec.handshake(channel, asked));
  }

  private void goOn(Exchange exchange) {
    if (!exchange.body().isWhole()) {
      if (answered && !exchange.body().passOver()) {
        channel.close();
      }
    } else if (answered) {
      awaitRequest();
    } else {
      wholeNanos = channel.eventLoop().ticker().nanoTime();
      if (next == null) {
        watch.accept(Reading.AHEAD);
        input.ask();
      }
    }
  }

  // ---- Input ----

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (current != null && !current.body().isWhole()) {
      watch.accept(Reading.BODY); // the codec has completed a piece, even if the reader has no room for it yet
    }
    input.came((HttpObject) message);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    input.readOn();
  }

  @Override
  public void take(HttpObject message) {
    if (closing) {
      ReferenceCountUtil.release(message);
      return;
    }
    if (message instanceof HttpRequest request) {
      if (current == null) {
        begin(request);
      } else {
        next = request;
      }
    }
    if (message instanceof HttpContent content) {
      take(content);
    }
  }

  private void take(HttpContent content) {
    Exchange exchange = current;
    if (exchange == null) {
      content.release(); // of a request that was refused
    } else if (content.decoderResult().isFailure()) {
      content.release();
      Connections.cut(channel);
    } else {
      exchange.body().came(content);
      if (exchange == current) {
        goOn(exchange);
      }
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event == ChannelInputShutdownEvent.INSTANCE) {
      forAnswer.begin();
      input.inputEnded();
      long waitedNanos = channel.eventLoop().ticker().nanoTime() - wholeNanos;
      if (current != null && current.body().isWhole() && waitedNanos >= HALF_CLOSED_NANOS) {
        abandon();
      }
    } else if (event == Reading.HEAD && !forHead.isWaiting()) {
      forHead.begin();
    }
    context.fireUserEventTriggered(event);
  }

  /// After a half-close, a complete request still gets a prompt response. A streaming response ends.
  @Override
  public void inputEnded() {
    if (current == null || !current.body().isWhole() || current.stream().isUnderWay()) {
      channel.close();
    }
  }

  /// A single response that has begun goes on: its writes fail if the client has gone.
  private void abandon() {
    if (current != null && (!current.stream().hasBegun() || current.body().isPatient())) {
      channel.close();
    }
  }

  @Override
  public boolean isAwaited() {
    return current != null && !answered && (current.body().isWhole() || current.body().isPatient());
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (current != null) {
      current.stream().writabilityChanged();
    }
    context.fireChannelWritabilityChanged();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    input.release();
    Exchange exchange = current;
    current = null;
    if (exchange != null) {
      exchange.closed();
    }
    context.fireChannelInactive();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    input.release();
    forHead.stop();
    forBody.stop();
    forReader.stop();
    forAnswer.stop();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    context.close(); // the client speaks no HTTP, or left
  }
}
