package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.peer.Dialling;
import dev.kvorum.server.peer.PeerClient;
import dev.kvorum.server.peer.PeerRequest;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DiallingTest {
  private static final String GATE = "--feature-gates=SetMemberLocalAddr=true";

  @TempDir Path directory;

  @Test
  void theGateChoosesTheFirstAddressThatOthersCanReach() {
    String urls = "--initial-advertise-peer-urls=http://0.0.0.0:1,http://127.0.0.1:1,http://192.0.2.7:1,http://m:1";
    assertThat(Dialling.localAddress(TestServer.config(directory, GATE, urls)))
        .isEqualTo(InetAddress.ofLiteral("192.0.2.7"));
    assertThat(Dialling.localAddress(TestServer.config(directory, urls))).isNull();
    assertThat(Dialling.localAddress(TestServer.config(directory, GATE))).isNull();
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs 127.0.0.7 as a local address")
  void othersAreDialledFromThere() throws Exception {
    InetAddress from = InetAddress.ofLiteral("127.0.0.7");
    EventLoops loops = new EventLoops(1);
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        PeerClient client = new PeerClient(loops.next(), new Dialling(null, from))) {
      other.setSoTimeout(20_000);
      GoUrl url = GoUrl.parse("http://127.0.0.1:" + other.getLocalPort());
      client.ask(PeerRequest.get(url, "/version"), TimeUnit.SECONDS.toNanos(20), 100);
      try (Socket connection = other.accept()) {
        assertThat(connection.getInetAddress()).isEqualTo(from);
      }
    } finally {
      loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
  }
}
