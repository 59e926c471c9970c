package dev.kvorum.rig;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;

/// An address at which a member serves clients.
public record ClientPort(String address, int port, boolean hasTls) {
  public String url() {
    return (hasTls ? "https://" : "http://") + address + ":" + port;
  }

  /// A new gRPC connection, which the caller shuts down.
  public ManagedChannel connect() {
    ChannelCredentials security =
        hasTls
            ? TlsChannelCredentials.newBuilder().trustManager(new TrustAll()).build()
            : InsecureChannelCredentials.create();
    return NettyChannelBuilder.forAddress(address, port, security).maxInboundMessageSize(1 << 30).build();
  }
}
