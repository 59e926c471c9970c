package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnixSocketTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  @TempDir Path directory;

  @Test
  void clientsAreServedOverFilesAlsoAfterAServerThatWasKilled() throws Exception {
    Path clients = Files.createFile(directory.resolve("clients")); // as a killed one leaves it
    Path peers = directory.resolve("peers");
    EtcdServer server =
        TestServer.start(
            directory, "--listen-client-urls=unix://" + clients, "--advertise-client-urls=unix://" + clients,
            "--listen-peer-urls=unix://" + peers);
    UnixDomainSocketAddress address = UnixDomainSocketAddress.of(clients);
    EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(address)
            .channelType(NioDomainSocketChannel.class)
            .eventLoopGroup(loops)
            .overrideAuthority("localhost")
            .usePlaintext()
            .build();
    try (SocketChannel http = SocketChannel.open(address)) {
      var kv = KVGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
      kv.put(PutRequest.newBuilder().setKey(KEY).setValue(KEY).build());
      assertThat(kv.range(RangeRequest.newBuilder().setKey(KEY).build()).getCount()).isEqualTo(1);
      String request = "GET /health HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
      http.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.US_ASCII)));
      String answer = new String(Channels.newInputStream(http).readAllBytes(), StandardCharsets.US_ASCII);
      assertThat(answer).contains("\"health\":\"true\"");
    } finally {
      channel.shutdownNow();
      server.stop();
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
    assertThat(clients).doesNotExist();
    assertThat(peers).doesNotExist();
  }
}
