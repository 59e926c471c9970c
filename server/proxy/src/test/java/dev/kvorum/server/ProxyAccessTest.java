package dev.kvorum.server;

import dev.kvorum.proxy.GrpcProxy;
import dev.kvorum.proxy.TestProxy;
import dev.kvorum.server.net.EventLoops;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The access rules of [AccessTest], through a gRPC proxy.
class ProxyAccessTest {
  private final AccessTest access = new AccessTest();

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    access.directory = directory;
    access.start();
  }

  @AfterEach
  void stop() throws Exception {
    access.stop();
  }

  @Test
  void neitherIsAProxyAWayAroundThat() throws Exception {
    EventLoops loops = new EventLoops(1);
    int port = access.server.clientAddresses().getFirst().getPort();
    GrpcProxy proxy = TestProxy.start(port, loops, "--advertise-client-url=");
    access.channel.shutdownNow();
    access.channel = NettyChannelBuilder.forAddress(proxy.address()).usePlaintext().build();
    try {
      access.everyMethodIsOpenToThoseAloneWhoMayCallIt();
    } finally {
      proxy.stop();
      loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
  }
}
