package dev.kvorum.embed.network;

import static dev.kvorum.embed.network.Application.config;
import static dev.kvorum.embed.network.Application.http;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.kvorum.env.Disk;
import dev.kvorum.env.Disks;
import dev.kvorum.env.Failpoints;
import dev.kvorum.env.MemoryDisk;
import dev.kvorum.env.RealWorld;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.testing.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NetworkMemberTest {
  private static final String PUT = "{\"key\":\"YQ==\",\"value\":\"Yg==\"}";
  private static final String RANGE = "{\"key\":\"YQ==\"}";

  @TempDir Path directory;

  /// Reserved first, because a reservation is an open socket.
  private final int[] ports = {Ports.reserve(), Ports.reserve()};
  private final Application application = new Application();

  @AfterEach
  void nothingIsLeft() {
    application.assertNothingIsLeft();
  }

  private NetworkMember start(ServerConfig config) throws IOException {
    return start(config, Disks.ofThisMachine());
  }

  private NetworkMember start(ServerConfig config, Disk disk) throws IOException {
    return NetworkMember.start(
        config, RealWorld.create(disk, application.loops, Failpoints.NONE), new MemoryBudget(32 << 20),
        application.loops.workers(), application::threads, (what, cause) -> application.failures.add(cause));
  }

  private static URI serve(NetworkMember member) throws Exception {
    member.node().whenReady().get(30, TimeUnit.SECONDS);
    member.serveClients();
    return member.clientUrls().getFirst();
  }

  @Test
  void aMemberRestartsOnItsPortWithItsData() throws Exception {
    URI url = URI.create("http://127.0.0.1:" + ports[0]);
    ServerConfig config = config(directory, "--listen-client-urls=" + url);
    try (NetworkMember member = start(config)) {
      assertThat(serve(member)).isEqualTo(url);
      assertThat(http(url, "/v3/kv/put", PUT)).startsWith("HTTP/1.1 200");
    }
    try (NetworkMember member = start(config)) {
      assertThat(http(serve(member), "/v3/kv/range", RANGE)).contains("\"value\":\"Yg==\"");
    }
  }

  @Test
  void membersReplicateOverTlsWithTheThreadsOfTheApplication() throws Exception {
    List<String> urls = List.of("https://localhost:" + ports[0], "https://localhost:" + ports[1]);
    try (NetworkMember first = start(peer(0, urls)); NetworkMember second = start(peer(1, urls))) {
      assertThat(http(serve(first), "/v3/kv/put", PUT)).startsWith("HTTP/1.1 200");
      assertThat(http(serve(second), "/v3/kv/range", RANGE)).contains("\"value\":\"Yg==\"");
    }
    assertThat(application.threadKinds()).contains("connections", "peers", "handshakes", "lookup");
  }

  private ServerConfig peer(int index, List<String> urls) {
    return config(
        directory.resolve("m" + index), "--name=m" + index, "--peer-auto-tls",
        "--listen-peer-urls=" + urls.get(index).replace("localhost", "127.0.0.1"),
        "--initial-advertise-peer-urls=" + urls.get(index),
        "--initial-cluster=m0=" + urls.get(0) + ",m1=" + urls.get(1));
  }

  @Test
  void aClientPortServesTheNodeOfANetworkMember() throws Exception {
    try (NetworkMember member = start(config(directory));
        ClientPort port = ClientPort.open(config(directory), application::threads)) {
      serve(member);
      port.serve(member.node(), application.loops.workers());
      assertThat(http(port.url(), "/v3/kv/put", PUT)).startsWith("HTTP/1.1 200");
    }
  }

  @Test
  void aMemberFindsItsClusterByDiscovery() throws Exception {
    try (NetworkMember service = start(config(directory.resolve("service")))) {
      URI url = serve(service);
      String key = Base64.getEncoder().encodeToString("/_etcd/registry/token/_config/size".getBytes(UTF_8));
      http(url, "/v3/kv/put", "{\"key\":\"" + key + "\",\"value\":\"MQ==\"}");
      ServerConfig config = config(directory.resolve("m"), "--discovery-token=token", "--discovery-endpoints=" + url);
      try (NetworkMember member = start(config)) {
        assertThat(http(serve(member), "/v3/kv/put", PUT)).startsWith("HTTP/1.1 200");
      }
    }
    assertThat(application.threadKinds()).contains("discovery");
  }

  @Test
  void aPortInUseIsNamed() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String address = "127.0.0.1:" + taken.getLocalPort();
      assertThatIOException()
          .isThrownBy(() -> start(config(directory, "--listen-client-urls=http://" + address)))
          .withMessage("listen tcp " + address + ": bind: address already in use");
    }
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void aDirectoryInUseIsNamed() throws Exception {
    try (NetworkMember first = start(config(directory))) {
      URI url = serve(first);
      assertThatIOException()
          .isThrownBy(() -> start(config(directory)))
          .withMessageContaining(directory + " is in use");
      assertThat(http(url, "/v3/kv/put", PUT)).startsWith("HTTP/1.1 200");
    }
  }

  @Test
  void aStartThatIsInterruptedWhileItAsksTheClusterReleasesTheDirectory() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread starter = Thread.currentThread();
      Thread peer = Thread.ofPlatform().start(() -> interruptAtFirstConnection(silent, starter));
      ServerConfig joining =
          config(
              directory, "--initial-cluster-state=existing",
              "--initial-cluster=m=" + Application.ANY_PORT + ",other=http://127.0.0.1:" + silent.getLocalPort());
      assertThatIOException().isThrownBy(() -> start(joining)).withMessageContaining("interrupted");
      assertThat(Thread.interrupted()).isTrue();
      peer.join();
    }
    start(config(directory)).close();
  }

  private void interruptAtFirstConnection(ServerSocket server, Thread starter) {
    try (Socket connection = server.accept()) {
      connection.getInputStream().read();
      starter.interrupt();
      connection.getInputStream().readAllBytes();
    } catch (IOException e) {
      application.failures.add(e);
    }
  }

  @Test
  void mlockAndTracingAreRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> start(config(directory, "--memory-mlock")))
        .withMessageContaining("memory-mlock");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> start(config(directory, "--enable-distributed-tracing")))
        .withMessageContaining("tracing");
  }

  @Test
  void aMemberInMemoryWritesNoCertificateToTheMachine() {
    assertThatIOException()
        .isThrownBy(() -> start(config(directory.resolve("data"), "--peer-auto-tls"), new MemoryDisk()))
        .withMessageContaining("auto TLS needs a data directory on disk");
    assertThat(directory).isEmptyDirectory();
  }
}
