package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.kvorum.api.v3lockpb.LockGrpc;
import dev.kvorum.api.v3lockpb.LockRequest;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.server.EtcdServer;
import dev.kvorum.server.TestServer;
import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.EventLoops;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// gRPC libraries repeat a call whose stream is refused, but not one that ends with a status.
@Timeout(60)
class RefusedStreamTest {
  @Test
  void theProxyPassesOnThatAStoppingMemberRefusesAWaitingLock(@TempDir Path directory) throws Exception {
    EtcdServer server = TestServer.start(directory);
    EventLoops loops = new EventLoops(1);
    GrpcProxy proxy =
        new GrpcProxy(
            TestProxy.config(server.clientAddresses().getFirst().getPort()), loops, Connections.unlimited(),
            new MemoryBudget(ProxiedMember.BUDGET_BYTES));
    proxy.start();
    ManagedChannel channel = NettyChannelBuilder.forAddress(proxy.address()).usePlaintext().disableRetry().build();
    try {
      LockRequest lock = LockRequest.newBuilder().setName(ByteString.copyFromUtf8("lock")).build();
      LockGrpc.newBlockingStub(channel).lock(lock);

      server.member().turns().stop();

      assertThatThrownBy(() -> LockGrpc.newBlockingStub(channel).lock(lock))
          .hasMessage("UNAVAILABLE: RST_STREAM closed stream. HTTP/2 error code: REFUSED_STREAM");
    } finally {
      channel.shutdownNow();
      proxy.stop();
      server.stop();
      loops.end();
    }
  }
}
