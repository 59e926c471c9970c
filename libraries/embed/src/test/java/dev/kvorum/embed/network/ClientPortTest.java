package dev.kvorum.embed.network;

import static dev.kvorum.embed.network.Application.http;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.Etcd;
import dev.kvorum.env.Failpoints;
import dev.kvorum.env.MemoryDisk;
import dev.kvorum.env.RealWorld;
import dev.kvorum.member.bootstrap.FirstStart;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.peer.NoLinks;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.node.Node;
import dev.kvorum.node.NodeEnvironment;
import dev.kvorum.node.NodeSettings;
import dev.kvorum.node.call.CallTracer;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClientPortTest {
  private static final String PUT = "{\"key\":\"YQ==\",\"value\":\"Yg==\"}";

  private final Application application = new Application();

  private Node startNode() throws Exception {
    MemberConfig member = MemberConfig.of("m", Path.of("/in-memory"));
    NodeEnvironment environment =
        new NodeEnvironment(
            RealWorld.create(new MemoryDisk(), application.loops, Failpoints.NONE), new MemoryBudget(32 << 20),
            application.loops.workers(), new EtcdMetrics(), new NoLinks(), CallTracer.NONE,
            (what, cause) -> application.failures.add(cause));
    Node node = Node.start(NodeSettings.of(member), environment, FirstStart.founding(member));
    node.whenReady().get(30, TimeUnit.SECONDS);
    return node;
  }

  private ClientPort open() throws Exception {
    return ClientPort.open(Application.config(Path.of("/unused")), application::threads);
  }

  @Test
  void grpcAndJsonReachTheSameNode() throws Exception {
    try (Node node = startNode(); ClientPort port = open()) {
      port.serve(node, application.loops.workers());
      assertThat(http(port.url(), "/v3/kv/put", PUT)).startsWith("HTTP/1.1 200");
      try (Etcd etcd = Etcd.connect(port.url().toString())) {
        assertThat(etcd.keys().get("a").orElseThrow().text()).isEqualTo("b");
      }
    }
  }

  @Test
  void thePagesAreServedAndCloseLeavesNothing() throws Exception {
    try (Node node = startNode(); ClientPort port = open()) {
      port.serve(node, application.loops.workers());
      assertThat(http(port.url(), "/health", "")).contains("\"health\":\"true\"");
      assertThat(http(port.url(), "/version", "")).contains("\"etcdserver\":\"3.7");
      assertThat(http(port.url(), "/metrics", "")).contains("\netcd_server_has_leader 1\n", "\nprocess_open_fds ");
    }
    application.assertNothingIsLeft();
  }

  @Test
  void thePortIsKeptAndRefusesWhileItsNodeRestarts() throws Exception {
    try (ClientPort port = open()) {
      assertThatThrownBy(() -> http(port.url(), "/version", "")).isInstanceOf(SocketException.class);
      try (Node node = startNode(); Socket idle = new Socket(port.url().getHost(), serve(port, node))) {
        idle.setSoTimeout(30_000);
        idle.getOutputStream().write("GET /version HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        assertThat(idle.getInputStream().read()).isEqualTo('H');
        port.refuse();
        assertThat(idle.getInputStream().readAllBytes()).as("the rest, up to the end of the stream").isNotEmpty();
      }
      assertThatThrownBy(() -> http(port.url(), "/version", "")).isInstanceOf(SocketException.class);
      assertThatThrownBy(() -> new ServerSocket(port.url().getPort(), 1, InetAddress.getLoopbackAddress()).close())
          .isInstanceOf(BindException.class);
      try (Node restarted = startNode()) {
        serve(port, restarted);
        port.refuse();
        serve(port, restarted);
        assertThat(http(port.url(), "/v3/kv/put", PUT)).startsWith("HTTP/1.1 200");
      }
    }
    application.assertNothingIsLeft();
  }

  private int serve(ClientPort port, Node node) {
    port.serve(node, application.loops.workers());
    return port.url().getPort();
  }

  @Test
  void aClosedPortServesNoMore() throws Exception {
    ClientPort port = open();
    port.close();
    port.close();
    port.refuse();
    try (Node node = startNode()) {
      assertThatIllegalStateException().isThrownBy(() -> serve(port, node)).withMessageContaining("is closed");
    }
    application.assertNothingIsLeft();
  }
}
