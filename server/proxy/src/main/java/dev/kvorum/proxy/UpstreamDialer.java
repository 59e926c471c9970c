package dev.kvorum.proxy;

import dev.kvorum.api.net.Addresses;
import dev.kvorum.api.net.HttpProxy;
import dev.kvorum.api.tls.Authorities;
import dev.kvorum.api.tls.ShownIdentity;
import dev.kvorum.api.tls.SubjectNames;
import dev.kvorum.api.tls.Verifier;
import dev.kvorum.server.config.ServerConfig.Discovery;
import dev.kvorum.server.net.Endpoint;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.net.HostNames;
import dev.kvorum.server.net.ProxyRoute;
import dev.kvorum.server.net.TcpDial;
import dev.kvorum.server.tls.DiscoveryTls;
import dev.kvorum.server.tls.ProcessTls;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Opens sockets to one member. Like etcd's client, it looks the name up each time, and obeys `HTTPS_PROXY`.
///
/// @param address `host:port`, or the path of a unix socket
/// @param place null for a unix socket
/// @param tls null for plain HTTP
record UpstreamDialer(String address, @Nullable Endpoint place, @Nullable SslContext tls) {
  private static final String LOCALHOST = "localhost";

  /// @param endpoint `host:port`, with or without a scheme, or the URL of a unix socket
  /// @throws IOException when a file cannot be used, and says which
  static UpstreamDialer of(String endpoint, Discovery settings) throws IOException {
    refuseCommonName(settings);
    String file = endpoint.replaceFirst("^unixs?:(//)?", "");
    Endpoint place = file.equals(endpoint) ? Endpoint.parse(endpoint.replaceFirst("^.*//", "")) : null;
    SslContext tls = DiscoveryTls.isUsed(endpoint, settings) ? tlsTo(hostOf(place), settings) : null;
    return new UpstreamDialer(place == null ? file : Addresses.join(hostOf(place), place.port()), place, tls);
  }

  private static String hostOf(@Nullable Endpoint place) {
    return place == null || place.host().isEmpty() ? LOCALHOST : place.host();
  }

  String authority() {
    return place == null ? LOCALHOST : address;
  }

  /// Call it on `loop`.
  ///
  /// @return a connection on which HTTP/2 can begin
  Future<Channel> dial(EventLoop loop) {
    return then(loop, place == null ? dialFile(loop) : dialPort(loop, place), this::secure);
  }

  private Future<Channel> dialFile(EventLoop loop) {
    return connect(loop, NioDomainSocketChannel.class, List.of(UnixDomainSocketAddress.of(address)));
  }

  private Future<Channel> dialPort(EventLoop loop, Endpoint member) {
    HttpProxy proxy = proxyTo(member, System.getenv());
    if (proxy == null) {
      return dialHost(loop, member.host(), member.port());
    }
    return then(loop, dialHost(loop, proxy.host(), proxy.port()), open -> ProxyRoute.open(open, proxy, address, true));
  }

  /// Like grpc-go, it sends a plain `CONNECT` to the proxy, whatever the scheme of its URL is.
  static @Nullable HttpProxy proxyTo(Endpoint member, Map<String, String> variables) {
    HttpProxy named = HttpProxy.forGrpc(variables, member.host(), member.port());
    return named == null ? null : new HttpProxy("http", named.host(), named.port(), named.user(), named.password());
  }

  private static Future<Channel> dialHost(EventLoop loop, String host, int port) {
    return then(
        loop,
        new HostNames(loop).addressesOf(host),
        found -> connect(loop, NioSocketChannel.class, TcpDial.order(found, port)));
  }

  private static Future<Channel> connect(
      EventLoop loop, Class<? extends Channel> type, List<? extends SocketAddress> addresses) {
    Bootstrap bootstrap =
        new Bootstrap().group(loop).channel(type).option(ChannelOption.ALLOCATOR, EventLoops.allocatorOf(loop));
    if (type == NioSocketChannel.class) {
      bootstrap.option(ChannelOption.SO_KEEPALIVE, true);
    }
    return TcpDial.connect(loop, addresses, to -> bootstrap.handler(new ChannelInboundHandlerAdapter()).connect(to));
  }

  private Future<Channel> secure(Channel connection) {
    if (tls != null) {
      int port = place == null ? 0 : place.port();
      connection.pipeline().addLast(tls.newHandler(connection.alloc(), hostOf(place), port));
    }
    return connection.eventLoop().newSucceededFuture(connection);
  }

  private static <T> Future<Channel> then(EventLoop loop, Future<T> first, Function<T, Future<Channel>> next) {
    Promise<Channel> result = loop.newPromise();
    first.addListener(
        _ -> {
          try {
            Future<Channel> last = first.isSuccess() ? next.apply(first.getNow()) : loop.newFailedFuture(first.cause());
            last.addListener(_ -> complete(result, last));
          } catch (RuntimeException e) {
            result.tryFailure(e);
          }
        });
    return result;
  }

  private static void complete(Promise<Channel> result, Future<Channel> done) {
    if (done.isSuccess()) {
      result.trySuccess(done.getNow());
    } else {
      result.tryFailure(done.cause());
    }
  }

  /// @param host that the certificate must name
  private static SslContext tlsTo(String host, Discovery settings) throws IOException {
    ProcessTls.beforeHandshakes();
    SslContextBuilder context =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .applicationProtocolConfig(
                new ApplicationProtocolConfig(
                    Protocol.ALPN, SelectorFailureBehavior.NO_ADVERTISE, SelectedListenerFailureBehavior.ACCEPT,
                    ApplicationProtocolNames.HTTP_2));
    if (DiscoveryTls.hasIdentity(settings)) {
      context.keyManager(new ShownIdentity(DiscoveryTls.shown(settings)));
    }
    Verifier.Rule rule = (_, _) -> {};
    if (!settings.insecureSkipTlsVerify()) {
      Authorities trusted = DiscoveryTls.trusted(settings);
      rule = (chain, _) -> trusted.checkServer(chain, host);
    }
    return context.trustManager(new Verifier(rule)).build();
  }

  /// Members would treat every proxy client without a token as the user of that name.
  private static void refuseCommonName(Discovery settings) throws IOException {
    if (settings.certFile().isEmpty()) {
      return;
    }
    String name = SubjectNames.commonName(DiscoveryTls.shown(settings).certificate());
    if (name != null && !name.isEmpty()) {
      throw new IOException("cert has non empty Common Name (" + name + "): " + settings.certFile());
    }
  }
}
