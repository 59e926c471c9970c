package dev.kvorum.rig;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import javax.net.ssl.KeyManager;

/// An address at which a member serves clients.
public record ClientPort(String address, int port, boolean hasTls) {
  public String url() {
    return (hasTls ? "https://" : "http://") + address + ":" + port;
  }

  /// A new gRPC connection, which the caller shuts down.
  ///
  /// @param identity none if the client has no certificate
  public ManagedChannel connect(KeyManager... identity) {
    TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder().trustManager(new TrustAll());
    if (identity.length > 0) {
      tls.keyManager(identity);
    }
    ChannelCredentials security = hasTls ? tls.build() : InsecureChannelCredentials.create();
    return NettyChannelBuilder.forAddress(address, port, security).maxInboundMessageSize(1 << 30).build();
  }
}
