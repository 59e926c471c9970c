package dev.kvorum.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kvorum.api.etcdserverpb.AuthEnableRequest;
import dev.kvorum.api.etcdserverpb.AuthUserAddRequest;
import dev.kvorum.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.Cluster;
import dev.kvorum.client.rpc.ClusterSettings;
import dev.kvorum.server.EtcdServer;
import dev.kvorum.server.TestServer;
import dev.kvorum.server.config.ServerConfig.Discovery;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60) // a failed call is retried without end
class DiscoveryServiceTest {
  @Test
  void aUserJoinsWithAuthenticationOffAndOn(@TempDir Path directory) throws Exception {
    EtcdServer registry = TestServer.start(directory, "--bcrypt-cost=4");
    String endpoint = "127.0.0.1:" + registry.clientAddresses().getFirst().getPort();
    Discovery settings = settings(directory, endpoint, "--discovery-user=root", "--discovery-password=secret");
    try (Cluster operator = new Cluster(ClusterSettings.of(List.of(endpoint)))) {
      ByteString size = ByteString.copyFromUtf8("/_etcd/registry/t/_config/size");
      ask(operator, "KV/Put", PutRequest.newBuilder().setKey(size).setValue(ByteString.copyFromUtf8("1")));
      assertThat(join(settings)).isEqualTo("a=http://a:2380");

      ask(operator, "Auth/UserAdd", AuthUserAddRequest.newBuilder().setName("root").setPassword("secret"));
      ask(operator, "Auth/UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root"));
      ask(operator, "Auth/AuthEnable", AuthEnableRequest.newBuilder());
      assertThat(join(settings)).isEqualTo("a=http://a:2380");
    } finally {
      registry.stop();
    }
  }

  @Test
  void settingsThatCanNeverWorkAreRefusedAtOnce(@TempDir Path directory) {
    Path missing = directory.resolve("missing.pem");
    assertThatIOException()
        .isThrownBy(() -> join(settings(directory, "127.0.0.1")))
        .withMessage("address 127.0.0.1: missing port in address");
    assertThatIOException()
        .isThrownBy(() -> join(settings(directory, "127.0.0.1:0", "--discovery-cacert=" + missing)))
        .withMessageContaining(missing.toString());
    assertThatIOException()
        .isThrownBy(
            () -> join(settings(directory, "127.0.0.1:0", "--discovery-cert=" + missing, "--discovery-key=" + missing)))
        .withMessageContaining(missing.toString());
  }

  private static Discovery settings(Path directory, String endpoint, String... more) {
    Stream<String> flags = Stream.of("--discovery-token=t", "--discovery-endpoints=" + endpoint);
    return TestServer.config(directory, Stream.concat(flags, Stream.of(more)).toArray(String[]::new)).discovery();
  }

  private static String join(Discovery settings) throws IOException {
    try (DiscoveryService service = new DiscoveryService(settings, Thread::new)) {
      return service.join("a1", "a=http://a:2380");
    }
  }

  private static void ask(Cluster cluster, String method, MessageLite.Builder request) throws Exception {
    CallOptions options = CallOptions.within(Duration.ofSeconds(30));
    cluster.ask("etcdserverpb." + method, request.build().toByteArray(), options).get();
  }
}
