package dev.kvorum.server.tls;

import dev.kvorum.api.net.Addresses;
import dev.kvorum.api.net.HttpProxy;
import dev.kvorum.api.net.NameCache;
import dev.kvorum.api.tls.Authorities;
import dev.kvorum.api.tls.Verifier;
import dev.kvorum.server.net.ProxyRoute;
import dev.kvorum.server.net.TcpDial;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;

/// Verifies a server's certificate before clients are directed to that server.
public final class ServerCheck {
  private static final int PATIENCE_MILLIS = 5_000;

  private ServerCheck() {}

  /// Runs a handshake with a server and disconnects. Blocks.
  ///
  /// @param name for which the certificate must be valid
  /// @param authorities the file of trusted CAs; empty for the system's CAs
  /// @throws IOException when the server is unreachable or has no such certificate
  public static void check(String host, int port, String name, String authorities, EventLoopGroup loops)
      throws IOException {
    Authorities trusted = authorities.isEmpty() ? Authorities.ofSystem() : TlsFiles.authorities(authorities).get();
    ProcessTls.beforeHandshakes();
    SslContext context =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .trustManager(new Verifier(trusted::checkServer))
            .build();
    Channel connection = connect(host, port, loops.next());
    SslHandler handshake = ClientTls.naming(name, context.newHandler(connection.alloc(), name, port));
    handshake.setHandshakeTimeoutMillis(PATIENCE_MILLIS);
    connection.pipeline().addFirst(handshake);
    try {
      await(handshake.handshakeFuture());
    } finally {
      connection.close();
    }
  }

  private static Channel connect(String host, int port, EventLoop loop) throws IOException {
    HttpProxy proxy = HttpProxy.forHttp(System.getenv(), true, host, port);
    List<InetSocketAddress> addresses =
        TcpDial.order(NameCache.addressesOf(proxy == null ? host : proxy.host()), proxy == null ? port : proxy.port());
    Bootstrap bootstrap =
        new Bootstrap()
            .group(loop)
            .channel(NioSocketChannel.class)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, PATIENCE_MILLIS)
            .handler(new Ending());
    Channel connection = await(await(loop.submit(() -> TcpDial.connect(loop, addresses, bootstrap::connect))));
    return proxy == null
        ? connection
        : await(await(loop.submit(() -> ProxyRoute.open(connection, proxy, Addresses.join(host, port), true))));
  }

  private static <T> T await(Future<T> result) throws IOException {
    Throwable cause = result.awaitUninterruptibly().cause();
    if (cause != null) {
      throw new IOException(cause.getMessage(), cause);
    }
    return result.getNow();
  }

  /// The handshake's future reports the failure.
  @ChannelHandler.Sharable
  private static final class Ending extends ChannelInboundHandlerAdapter {
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      context.close();
    }
  }
}
