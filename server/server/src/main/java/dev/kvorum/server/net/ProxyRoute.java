package dev.kvorum.server.net;

import dev.kvorum.api.net.HttpProxy;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/// Makes a connection to a proxy lead to a target, as Go's HTTP client does. An HTTP proxy gets a `CONNECT` for TLS,
/// and absolute URLs for plain HTTP.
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
    if (proxy.scheme().matches("socks5h?")) {
      connection.pipeline().addFirst(new SocksHandshake(opened, proxy, target));
    } else if (!proxy.scheme().equals("http")) {
      return opened.setFailure(new IOException("unsupported proxy scheme \"" + proxy.scheme() + '"'));
    } else if (!tls) {
      connection.pipeline().addLast(new AbsoluteUrls(proxy, target));
      return opened.setSuccess(connection);
    } else {
      try {
        ByteBuf request = Unpooled.wrappedBuffer(proxy.connectRequest(target));
        connection.pipeline().addFirst(new TunnelResponse(opened)).firstContext().writeAndFlush(request);
      } catch (IOException e) {
        return opened.setFailure(e);
      }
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
  private static final class TunnelResponse extends ProxyHandshake {
    private final StringBuilder head = new StringBuilder();

    TunnelResponse(Promise<Channel> opened) {
      super(opened);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws IOException {
      ByteBuf bytes = (ByteBuf) message;
      try {
        while (bytes.isReadable() && !opened.isDone()) {
          if (HttpProxy.isTunnelOpen(head.append((char) bytes.readUnsignedByte()))) {
            succeed(context);
          }
        }
      } finally {
        bytes.release();
      }
    }
  }
}
