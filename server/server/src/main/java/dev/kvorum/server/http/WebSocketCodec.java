package dev.kvorum.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.util.ReferenceCountUtil;

/// Presents a WebSocket as a POST request: incoming frames are its body, and each line of the response is sent as a
/// message. It sits before an unchanged [HttpConnection].
final class WebSocketCodec extends ChannelDuplexHandler {
  private static final String BEARER = "Bearer";

  private static final int FIN = 0x80;
  private static final int OPCODE_CONTINUATION = 0;
  private static final int OPCODE_TEXT = 1;
  private static final int LENGTH_64_BITS = 127;

  /// Whether a message has begun that is not whole yet.
  private boolean inMessage;

  private WebSocketCodec() {}

  /// Completes the WebSocket handshake for the request `asked`.
  ///
  /// @return the equivalent POST request
  static HttpRequest handshake(Channel channel, HttpRequest asked) {
    channel.pipeline().addBefore(channel.pipeline().context(HttpConnection.class).name(), null, new WebSocketCodec());
    WebSocketServerHandshaker13 handshaker =
        new WebSocketServerHandshaker13(asked.uri(), BEARER, false, Integer.MAX_VALUE) {
          @Override
          protected WebSocketFrameDecoder newWebsocketDecoder() {
            return new WebSocketDecoder();
          }
        };
    handshaker.handshake(
        channel,
        new DefaultFullHttpRequest(
            HttpVersion.HTTP_1_1, HttpMethod.GET, asked.uri(), Unpooled.EMPTY_BUFFER, asked.headers(),
            DefaultHttpHeadersFactory.trailersFactory().newHeaders()));
    return posted(asked);
  }

  /// Scripts in browsers set no headers: they give their token as a protocol, `Bearer, TOKEN`, or in a cookie.
  private static HttpRequest posted(HttpRequest asked) {
    HttpHeaders headers = asked.headers().copy();
    headers.remove(HttpHeaderNames.UPGRADE);
    headers.remove(HttpHeaderNames.EXPECT);
    headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    headers.set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
    String protocol = headers.get(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, "");
    if (protocol.startsWith(BEARER + ",")) {
      headers.set(HttpHeaderNames.AUTHORIZATION, BEARER + " " + protocol.substring(BEARER.length() + 1).strip());
    }
    for (Cookie cookie : ServerCookieDecoder.LAX.decode(headers.get(HttpHeaderNames.COOKIE, ""))) {
      if (cookie.name().equals("token")) {
        headers.set(HttpHeaderNames.AUTHORIZATION, BEARER + " " + cookie.value());
      }
    }
    return new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, asked.uri(), headers);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    switch (message) {
      case PingWebSocketFrame ping -> context.writeAndFlush(new PongWebSocketFrame(ping.content()));
      case CloseWebSocketFrame close -> context.writeAndFlush(close).addListener(ChannelFutureListener.CLOSE);
      case LastHttpContent end -> end.release(); // the end of the upgrade request
      case HttpContent piece -> context.fireChannelRead(piece);
      default -> ReferenceCountUtil.release(message);
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    switch (message) {
      case FullHttpResponse handshake -> context.write(handshake, promise);
      case LastHttpContent last -> {
        last.release();
        if (inMessage) {
          context.write(new ContinuationWebSocketFrame(true, 0, Unpooled.EMPTY_BUFFER));
        }
        context.write(new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE), promise);
      }
      case HttpContent part -> context.write(frame(part.content()), promise);
      default -> {
        ReferenceCountUtil.release(message); // a WebSocket has no response headers
        promise.setSuccess();
      }
    }
  }

  private WebSocketFrame frame(ByteBuf part) {
    boolean goesOn = inMessage;
    boolean whole = endsMessage(part);
    return goesOn ? new ContinuationWebSocketFrame(whole, 0, part) : new TextWebSocketFrame(whole, 0, part);
  }

  /// The header of a frame whose payload the caller writes (RFC 6455 §5.2).
  ///
  /// @param payload more than 64 KiB, so that its length needs the 64-bit form; loses its final newline
  ByteBuf frameHeader(ByteBuf payload) {
    int opcode = inMessage ? OPCODE_CONTINUATION : OPCODE_TEXT;
    int fin = endsMessage(payload) ? FIN : 0;
    return Unpooled.buffer().writeByte(fin | opcode).writeByte(LENGTH_64_BITS).writeLong(payload.readableBytes());
  }

  /// Whether `part` ends with a newline, which this removes.
  private boolean endsMessage(ByteBuf part) {
    inMessage = part.getByte(part.writerIndex() - 1) != '\n';
    if (!inMessage) {
      part.writerIndex(part.writerIndex() - 1);
    }
    return !inMessage;
  }
}
