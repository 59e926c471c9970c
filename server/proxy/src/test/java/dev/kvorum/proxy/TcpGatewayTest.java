package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.Endpoint;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.testing.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Clients on their way through a gateway, over real sockets.
class TcpGatewayTest {
  private final EventLoops loops = new EventLoops(1);
  private final List<Member> members = new ArrayList<>();
  private @Nullable TcpGateway gateway;

  /// Greets with its name, then says again whatever it hears.
  private static final class Member {
    private final ServerSocket listening = new ServerSocket(Ports.reserve(), 50, InetAddress.getLoopbackAddress());
    private final Thread serving;

    Member(String name) throws IOException {
      serving = Thread.ofPlatform().daemon().start(() -> serve(name));
    }

    private void serve(String name) {
      while (!listening.isClosed()) {
        try (Socket client = listening.accept()) {
          client.getOutputStream().write(name.getBytes(StandardCharsets.US_ASCII));
          client.getInputStream().transferTo(client.getOutputStream());
        } catch (IOException gone) {
          continue;
        }
      }
    }

    Endpoint endpoint() {
      return new Endpoint("127.0.0.1", listening.getLocalPort());
    }

    /// The kernel takes connections for a closed socket as long as a thread is still waiting for one.
    void close() throws IOException, InterruptedException {
      listening.close();
      assertThat(serving.join(Duration.ofSeconds(20))).as("the member has ended").isTrue();
    }
  }

  private void start(String... names) throws IOException {
    for (String name : names) {
      members.add(new Member(name));
    }
    List<Endpoint> endpoints = members.stream().map(Member::endpoint).toList();
    TcpGateway started =
        new TcpGateway(
            new Endpoint("127.0.0.1", 0), endpoints, Duration.ofHours(1), loops, Connections.unlimited());
    started.start();
    gateway = started;
  }

  @AfterEach
  void stop() throws IOException, InterruptedException {
    if (gateway != null) {
      gateway.stop();
    }
    for (Member member : members) {
      member.close();
    }
    loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  private Socket connect() throws IOException {
    InetSocketAddress address = Objects.requireNonNull(gateway).address();
    Socket client = new Socket(address.getAddress(), address.getPort());
    client.setSoTimeout(20_000);
    return client;
  }

  private String greeting() throws IOException {
    try (Socket client = connect()) {
      return new String(client.getInputStream().readNBytes(1), StandardCharsets.US_ASCII);
    }
  }

  @Test
  void clientsAreLedToTheMembersInTurnsAndPastThoseThatAreGone() throws Exception {
    start("a", "b", "c");
    assertThat(List.of(greeting(), greeting(), greeting(), greeting())).containsExactly("a", "b", "c", "a");
    members.get(1).close();
    assertThat(List.of(greeting(), greeting(), greeting())).containsExactly("c", "c", "a");
  }

  @Test
  void whatIsSaidGetsThroughHoweverMuchItIs() throws Exception {
    start("a");
    byte[] said = new byte[5_000_000];
    new java.util.Random(7).nextBytes(said);
    try (Socket client = connect()) {
      Thread speaker =
          Thread.ofPlatform()
              .start(
                  () -> {
                    try {
                      client.getOutputStream().write(said);
                    } catch (IOException e) {
                      throw new IllegalStateException(e);
                    }
                  });
      assertThat(client.getInputStream().readNBytes(1)).isEqualTo(new byte[] {'a'});
      assertThat(client.getInputStream().readNBytes(said.length)).isEqualTo(said);
      speaker.join();
    }
  }

  @Test
  void whereNobodyIsLeftAClientIsSentAway() throws Exception {
    start("a");
    members.getFirst().close();
    try (Socket client = connect()) {
      assertThat(client.getInputStream().read()).isEqualTo(-1);
    }
  }

  /// etcd's once did so until no descriptor was left (CVE-2020-15114).
  @Test
  void aGatewayIsNotLedToItself() throws Exception {
    int port = Ports.reserve();
    for (String listen : List.of("127.0.0.1", "0.0.0.0")) {
      assertThatThrownBy(
              () ->
                  new TcpGateway(
                      new Endpoint(listen, port), List.of(new Endpoint("localhost", port)), Duration.ofHours(1), loops,
                      Connections.unlimited()))
          .hasMessage(
              "SRV or endpoint (localhost:%d) should not resolve to the gateway listen addr (%s:%d)"
                  .formatted(port, listen, port));
    }
  }

  @Test
  void placesAreReadWithTheirPorts() throws Exception {
    assertThat(Endpoint.parse("[::1]:2379")).isEqualTo(new Endpoint("::1", 2379));
    assertThat(Endpoint.parse("a.example:1")).hasToString("a.example:1");
    for (String none : List.of("a", "a:", "::1:5", "a:x", "a:70000", "")) {
      assertThatThrownBy(() -> Endpoint.parse(none)).as(none).isInstanceOf(IOException.class);
    }
  }
}
