package dev.kvorum.server.front;

import dev.kvorum.node.call.CallLoop;
import dev.kvorum.server.net.NettyCallLoop;
import dev.kvorum.server.net.RemoteAddress;
import dev.kvorum.server.tls.ClientCertificate;
import io.netty.channel.Channel;

/// What all calls of one connection share. It is computed once, after the TLS handshake.
record GrpcClient(Channel channel, CallLoop loop, String address, ClientCertificate certificate) {
  static GrpcClient of(Channel channel) {
    return new GrpcClient(
        channel, new NettyCallLoop(channel.eventLoop()), RemoteAddress.text(channel.remoteAddress()),
        ClientCertificate.of(channel));
  }
}
