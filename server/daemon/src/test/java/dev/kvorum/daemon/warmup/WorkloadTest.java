package dev.kvorum.daemon.warmup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.server.EtcdServer;
import dev.kvorum.server.TestServer;
import dev.kvorum.server.ThrowAwayCluster;
import dev.kvorum.server.tls.TestAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The workload against a throw-away cluster. A step fails if the cluster rejects a request.
class WorkloadTest {
  /// Every kind of request, and a second connection with its compaction.
  private static final int REQUESTS = 700;

  @TempDir Path directory;

  private void sendWorkloadBeside(String... flags) throws Exception {
    EtcdServer model = TestServer.start(directory, flags);
    try (ThrowAwayCluster cluster = ThrowAwayCluster.like(model, () -> true);
        Workload workload = new Workload(cluster)) {
      int sent = 0;
      while (sent < REQUESTS) {
        sent += workload.step();
      }
      assertThat(cluster.revision()).isGreaterThan(REQUESTS / 2);
      assertThat(model.member().currentRevision()).isEqualTo(1);
      assertThat(model.node().metrics().clientRequests.isEmpty()).isTrue();
    } finally {
      model.stop();
    }
  }

  @Test
  void itChangesNothingOfTheRealMember() throws Exception {
    sendWorkloadBeside();
  }

  @Test
  void itUsesTlsIfTheRealMemberDoes() throws Exception {
    Path certificate = directory.resolve("cert.pem");
    Path key = directory.resolve("key.pem");
    new TestAuthority("ca").issue("server", "127.0.0.1").write(certificate, key);
    sendWorkloadBeside(
        "--listen-client-urls=https://127.0.0.1:0", "--advertise-client-urls=https://127.0.0.1:0",
        "--cert-file=" + certificate, "--key-file=" + key);
  }

  @Test
  void theStartEndsWhenTheClusterIsNoLongerWanted() throws Exception {
    EtcdServer model = TestServer.start(directory);
    AtomicInteger looks = new AtomicInteger();
    try {
      assertThatThrownBy(() -> ThrowAwayCluster.like(model, () -> looks.incrementAndGet() < 2))
          .isInstanceOf(CancellationException.class);
    } finally {
      model.stop();
    }
  }

  @Test
  void aRejectedRequestIsAnError() throws Exception {
    EtcdServer model = TestServer.start(directory);
    try (ThrowAwayCluster cluster = ThrowAwayCluster.like(model, () -> true);
        GrpcConnection connection = new GrpcConnection(cluster.connect(0))) {
      connection.call(Request.compact(1000));
      assertThatThrownBy(connection::awaitResponses).isInstanceOf(IOException.class).hasMessageContaining("rejected");
    } finally {
      model.stop();
    }
  }
}
