package dev.kvorum.proxy;

import dev.kvorum.api.tls.Authorities;
import dev.kvorum.api.tls.ShownIdentity;
import dev.kvorum.api.tls.SubjectNames;
import dev.kvorum.api.tls.Verifier;
import dev.kvorum.server.config.ProxyConfig;
import dev.kvorum.server.config.ServerConfig.Discovery;
import dev.kvorum.server.net.Endpoint;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.tls.DiscoveryTls;
import dev.kvorum.server.tls.ProcessTls;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A proxy's connection to one member.
///
/// @param place null for a unix socket
/// @param tls null for plain HTTP
record UpstreamChannel(@Nullable Endpoint place, @Nullable SslContext tls, ManagedChannel channel) {
  /// gRPC treats this as infinite.
  private static final long FOREVER_DAYS = 365;

  /// Starts to connect at once, so that the first call knows which members are reachable.
  ///
  /// @param endpoint `host:port`, with or without a scheme, or the URL of a unix socket
  static UpstreamChannel to(String endpoint, ProxyConfig config, EventLoops loops) throws IOException {
    Discovery settings = config.cluster();
    refuseCommonName(settings);
    String file = endpoint.replaceFirst("^unixs?:(//)?", "");
    Endpoint place = file.equals(endpoint) ? Endpoint.parse(endpoint.replaceFirst("^.*//", "")) : null;
    NettyChannelBuilder builder =
        (place == null ? toFile(file) : toPort(place))
            .eventLoopGroup(loops)
            .directExecutor()
            .userAgent("kvorum-proxy") // members take the plain agent of grpc-java for jetcd
            .idleTimeout(FOREVER_DAYS, TimeUnit.DAYS)
            .disableRetry() // only the client knows whether a retry is safe
            .maxInboundMessageSize(config.traffic().answerBytesMax());
    if (settings.keepaliveTimeNanos() > 0) {
      builder.keepAliveTime(settings.keepaliveTimeNanos(), TimeUnit.NANOSECONDS);
      builder.keepAliveWithoutCalls(config.traffic().pingsIdle());
      builder.keepAliveTimeout(settings.keepaliveTimeoutNanos(), TimeUnit.NANOSECONDS);
    }
    SslContext tls =
        DiscoveryTls.isUsed(endpoint, settings) ? tlsTo(place == null ? "localhost" : place.host(), settings) : null;
    ManagedChannel channel = tls == null ? builder.usePlaintext().build() : builder.sslContext(tls).build();
    channel.getState(true);
    return new UpstreamChannel(place, tls, channel);
  }

  /// Dials again, if the connection was lost.
  boolean isConnected() {
    return channel.getState(true) == ConnectivityState.READY;
  }

  /// From an attempt that failed until one succeeds.
  boolean hasFailed() {
    ConnectivityState state = channel.getState(false);
    return state == ConnectivityState.TRANSIENT_FAILURE || state == ConnectivityState.SHUTDOWN;
  }

  /// Runs `changed` now, and whenever either may have changed.
  void observe(Runnable changed) {
    ConnectivityState state = channel.getState(false);
    if (state != ConnectivityState.SHUTDOWN) {
      channel.notifyWhenStateChanged(state, () -> observe(changed));
    }
    changed.run();
  }

  private static NettyChannelBuilder toPort(Endpoint place) {
    return GrpcTarget.of(place.host(), place.port()).channelBuilder().channelType(NioSocketChannel.class);
  }

  private static NettyChannelBuilder toFile(String name) {
    return NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(name))
        .channelType(NioDomainSocketChannel.class)
        .overrideAuthority("localhost");
  }

  /// @param host that the certificate must name. grpc-java cannot tell it, since it does not split `my_host:2379`
  /// @throws IOException when a file cannot be used, and says which
  private static SslContext tlsTo(String host, Discovery settings) throws IOException {
    ProcessTls.beforeHandshakes();
    SslContextBuilder context = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK);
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
