package dev.kvorum.server.net;

import dev.kvorum.api.net.HttpProxy;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/// Makes a connection to an HTTP proxy lead to a target, as Go's HTTP client does: through a `CONNECT` tunnel for TLS,
/// and with absolute URLs for plain HTTP.
public final class ProxyRoute {
  private static final long TUNNEL_SECONDS = 10;

  private ProxyRoute() {}

  /// Call it on the connection's loop, before anything else is written.
  ///
  /// @param target `host:port`
  /// @return succeeds when requests or a TLS handshake may begin. After a failure the connection is closed
  public static Future<Channel> open(Channel connection, HttpProxy proxy, String target, boolean tls) {
    Promise<Channel> opened = connection.eventLoop().newPromise();
    opened.addListener(
        done -> {
          if (!done.isSuccess()) {
            connection.close();
          }
        });
    if (!proxy.scheme().equals("http")) {
      return opened.setFailure(new IOException("unsupported proxy scheme \"" + proxy.scheme() + '"'));
    }
    if (!tls) {
      connection.pipeline().addLast(new AbsoluteUrls(proxy, target));
      return opened.setSuccess(connection);
    }
    try {
      ByteBuf request = Unpooled.wrappedBuffer(proxy.connectRequest(target));
      connection.pipeline().addFirst(new TunnelResponse(opened)).firstContext().writeAndFlush(request);
    } catch (IOException e) {
      return opened.setFailure(e);
    }
    Runnable late = () -> opened.tryFailure(new IOException("i/o timeout"));
    Future<?> deadline = connection.eventLoop().schedule(late, TUNNEL_SECONDS, TimeUnit.SECONDS);
    return opened.addListener(ignored -> deadline.cancel(false));
  }

  private static final class AbsoluteUrls extends ChannelOutboundHandlerAdapter {
    private final HttpProxy proxy;
    private final String target;

    AbsoluteUrls(HttpProxy proxy, String target) {
      this.proxy = proxy;
      this.target = target;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
      if (message instanceof HttpRequest request) {
        request.setUri("http://" + target + request.uri());
        String authorization = proxy.authorization();
        if (authorization != null) {
          request.headers().set(HttpHeaderNames.PROXY_AUTHORIZATION, authorization);
        }
      }
      context.write(message, promise);
    }
  }

  /// A TLS server sends nothing before the client's hello, so no bytes follow the response.
  private static final class TunnelResponse extends ChannelInboundHandlerAdapter {
    private final Promise<Channel> opened;
    private final StringBuilder head = new StringBuilder();

    TunnelResponse(Promise<Channel> opened) {
      this.opened = opened;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws IOException {
      ByteBuf bytes = (ByteBuf) message;
      try {
        while (bytes.isReadable() && !opened.isDone()) {
          if (HttpProxy.isTunnelOpen(head.append((char) bytes.readUnsignedByte()))) {
            context.pipeline().remove(this);
            opened.setSuccess(context.channel());
          }
        }
      } finally {
        bytes.release();
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      opened.tryFailure(new IOException("unexpected EOF"));
      context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      opened.tryFailure(cause);
    }
  }
}
