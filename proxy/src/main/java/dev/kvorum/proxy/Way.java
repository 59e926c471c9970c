package dev.kvorum.proxy;

import dev.kvorum.api.tls.SubjectNames;
import dev.kvorum.server.config.ProxyConfig;
import dev.kvorum.server.config.ServerConfig.Discovery;
import dev.kvorum.server.net.Endpoint;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.net.GrpcTarget;
import dev.kvorum.server.tls.DiscoveryTls;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A proxy's connection to one member.
///
/// @param place null for a unix socket
/// @param tls null for plain HTTP
record Way(@Nullable Endpoint place, @Nullable SslContext tls, ManagedChannel channel) {
  /// gRPC takes it for never.
  private static final long FOREVER_DAYS = 365;

  /// Begins to dial: by the first call it is known who is there.
  ///
  /// @param endpoint `host:port`, with or without a scheme, or the URL of a unix socket
  static Way to(String endpoint, ProxyConfig config, EventLoops loops) throws IOException {
    Discovery settings = config.cluster();
    refuseCommonName(settings);
    String file = endpoint.replaceFirst("^unixs?:(//)?", "");
    Endpoint place = file.equals(endpoint) ? Endpoint.parse(endpoint.replaceFirst("^.*//", "")) : null;
    NettyChannelBuilder builder =
        (place == null ? toFile(file) : toPort(place))
            .eventLoopGroup(loops)
            .directExecutor()
            .idleTimeout(FOREVER_DAYS, TimeUnit.DAYS)
            .disableRetry() // the client knows what may be asked twice
            .maxInboundMessageSize(config.traffic().answerBytesMax());
    if (settings.keepaliveTimeNanos() > 0) {
      builder.keepAliveTime(settings.keepaliveTimeNanos(), TimeUnit.NANOSECONDS);
      builder.keepAliveWithoutCalls(config.traffic().pingsIdle());
      builder.keepAliveTimeout(settings.keepaliveTimeoutNanos(), TimeUnit.NANOSECONDS);
    }
    SslContext tls = DiscoveryTls.to(endpoint, place == null ? "localhost" : place.host(), settings);
    ManagedChannel channel = tls == null ? builder.usePlaintext().build() : builder.sslContext(tls).build();
    channel.getState(true);
    return new Way(place, tls, channel);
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

  /// Members would take every client of the proxy that shows no token for the user of that name.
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
