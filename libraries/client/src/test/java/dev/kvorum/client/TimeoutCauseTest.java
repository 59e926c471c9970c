package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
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
}
