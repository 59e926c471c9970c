package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import dev.kvorum.client.rpc.Cluster;
import dev.kvorum.client.rpc.ClusterSettings;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TimeoutCauseTest {
  @Test
  void requestsAndWatchesNameTheEndpointThatIsSilent() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      String endpoint = "127.0.0.1:" + silent.getLocalPort();
      try (Etcd etcd = Etcd.connect(Settings.of(endpoint).within(Duration.ofMillis(20)))) {
        assertThatThrownBy(() -> etcd.keys().put("a", "b"))
            .isInstanceOf(NotDoneException.class)
            .hasMessageContainingAll("context deadline exceeded", endpoint);
        assertThatThrownBy(() -> etcd.watch(KeyRange.of("a")))
            .isInstanceOf(NotDoneException.class)
            .hasMessageContainingAll("context deadline exceeded", endpoint);
      }
    }
  }

  /// The monitor of the watches leaves such a stream after some seconds. A refusal would end each new watch.
  @Test
  void aStreamThatIsLeftWithoutAConnectionIsUnavailable() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        Cluster cluster = new Cluster(ClusterSettings.of(List.of("127.0.0.1:" + silent.getLocalPort())));
        CallStream stream = cluster.open("etcdserverpb.Watch/Watch", new CallOptions(null, Map.of()))) {
      stream.abandon();
      assertThatThrownBy(stream::next)
          .hasMessageContaining("127.0.0.1:")
          .isInstanceOfSatisfying(CallException.class, e -> assertThat(Verdict.of(e, 0)).isEqualTo(Verdict.NOT_NOW));
    }
  }
}
