package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.server.net.EventLoops;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProxyQuotaTest {
  @Test
  void aQuotaAppliesToTheKeyWithItsNamespace(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("quotas.yaml"), "quotas: [{prefix: team/, keys: 1}]");
    EventLoops loops = new EventLoops(1);
    try (Kvorum server = Kvorum.builder().flag("quota-file", file.toString()).start()) {
      GrpcProxy proxy = TestProxy.start(server.listen().getFirst().getPort(), loops, "--namespace=team/");
      ManagedChannel channel = NettyChannelBuilder.forAddress(proxy.address()).usePlaintext().build();
      try {
        var kv = KVGrpc.newBlockingStub(channel).withWaitForReady();
        kv.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("1")).build());
        assertThatThrownBy(() -> kv.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("2")).build()))
            .hasMessage("FAILED_PRECONDITION: etcdserver: quota exceeded: prefix \"team/\" is limited to 1 key");
      } finally {
        channel.shutdownNow();
        proxy.stop();
      }
    } finally {
      loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
  }
}
