package dev.kvorum.server.proxy;

import dev.kvorum.api.tls.SubjectNames;
import dev.kvorum.server.config.ProxyConfig;
import dev.kvorum.server.config.ServerConfig.Discovery;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.tls.DiscoveryTls;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A proxy's connection to one member.
///
/// @param tls null for plain HTTP
record Way(Endpoint place, @Nullable SslContext tls, ManagedChannel channel) {
  /// gRPC takes it for never.
  private static final long FOREVER_DAYS = 365;

  /// Begins to dial: by the first call it is known who is there.
  ///
  /// @param endpoint `host:port`, with or without a scheme
  static Way to(String endpoint, ProxyConfig config, EventLoops loops) throws IOException {
    Discovery settings = config.cluster();
    refuseCommonName(settings);
    Endpoint place = Endpoint.parse(endpoint.replaceFirst("^.*//", ""));
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(place.host(), place.port())
            .eventLoopGroup(loops)
            .channelType(NioSocketChannel.class)
            .directExecutor()
            .idleTimeout(FOREVER_DAYS, TimeUnit.DAYS)
            .disableRetry() // the client knows what may be asked twice
            .maxInboundMessageSize(config.traffic().answerBytesMax());
    if (settings.keepaliveTimeNanos() > 0) {
      builder.keepAliveTime(settings.keepaliveTimeNanos(), TimeUnit.NANOSECONDS);
      builder.keepAliveWithoutCalls(config.traffic().pingsIdle());
      builder.keepAliveTimeout(settings.keepaliveTimeoutNanos(), TimeUnit.NANOSECONDS);
    }
    SslContext tls = DiscoveryTls.to(endpoint, settings);
    ManagedChannel channel = tls == null ? builder.usePlaintext().build() : builder.sslContext(tls).build();
    channel.getState(true);
    return new Way(place, tls, channel);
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
