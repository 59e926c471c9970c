package dev.kvorum.rig;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Times are only checked from below, so a slow machine cannot fail these tests.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RelayTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final List<AutoCloseable> opened = new ArrayList<>();

  /// Both ends of one connection through a relay.
  private record Ends(Relay relay, Socket caller, Socket server) {}

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : opened) {
      resource.close();
    }
  }

  private Ends connect(Duration rtt) throws IOException {
    try (ServerSocket listener = new ServerSocket(0, 1, LOOPBACK)) {
      Relay relay = new Relay(listener.getLocalPort(), rtt);
      Ends ends = new Ends(relay, new Socket(LOOPBACK, relay.port()), listener.accept());
      opened.addAll(List.of(relay, ends.caller, ends.server));
      return ends;
    }
  }

  /// A connection from the member behind `origin`.
  private Ends connectFrom(Relay origin) throws IOException {
    Ends ends = connect(Duration.ZERO);
    String request = "GET /raft/stream HTTP/1.1\r\nX-Peerurls: http://127.0.0.1:" + origin.port() + "\r\n\r\n";
    transfer(ends.caller, ends.server, request.getBytes(US_ASCII));
    return ends;
  }

  private static Duration transfer(Socket from, Socket to, byte[] bytes) throws IOException {
    long begun = System.nanoTime();
    from.getOutputStream().write(bytes);
    assertThat(to.getInputStream().readNBytes(bytes.length)).isEqualTo(bytes);
    return Duration.ofNanos(System.nanoTime() - begun);
  }

  @Test
  void eachDirectionTakesHalfOfTheRoundTrip() throws IOException {
    Ends ends = connect(Duration.ofMillis(40));
    assertThat(transfer(ends.caller, ends.server, new byte[1])).isGreaterThanOrEqualTo(Duration.ofMillis(20));
    assertThat(transfer(ends.server, ends.caller, new byte[1])).isGreaterThanOrEqualTo(Duration.ofMillis(20));
  }

  @Test
  void bytesInFlightArriveInOrderBeforeTheConnectionEnds() throws IOException {
    Ends ends = connect(Duration.ofMillis(40));
    byte[] bytes = new byte[1 << 20];
    new Random(1).nextBytes(bytes);
    ends.server.getOutputStream().write(bytes);
    ends.server.close();
    assertThat(ends.caller.getInputStream().readAllBytes()).isEqualTo(bytes);
  }

  @Test
  void aThrottleCoversTheConnectionsThatTheMemberHasOpened() throws IOException {
    Ends incoming = connect(Duration.ZERO);
    Ends outgoing = connectFrom(incoming.relay);
    incoming.relay.throttle(100_000);
    byte[] bytes = new byte[10_000];
    assertThat(transfer(incoming.caller, incoming.server, bytes)).isGreaterThanOrEqualTo(Duration.ofMillis(99));
    assertThat(transfer(outgoing.server, outgoing.caller, bytes)).isGreaterThanOrEqualTo(Duration.ofMillis(99));
  }

  @Test
  void aDelayCoversTheConnectionsThatTheMemberHasOpenedAndEndsInOrder() throws IOException {
    Relay member = connect(Duration.ZERO).relay;
    Ends outgoing = connectFrom(member);
    member.delay(Duration.ofMillis(100));
    assertThat(transfer(outgoing.caller, outgoing.server, new byte[1])).isGreaterThanOrEqualTo(Duration.ofMillis(50));
    outgoing.caller.getOutputStream().write(1);
    member.delay(Duration.ZERO);
    outgoing.caller.getOutputStream().write(2);
    assertThat(outgoing.server.getInputStream().readNBytes(2)).containsExactly(1, 2);
  }

  @Test
  void droppedConnectionsIncludeThoseThatTheMemberHasOpened() throws IOException {
    Relay member = connect(Duration.ZERO).relay;
    Ends outgoing = connectFrom(member);
    member.dropConnections();
    assertThat(outgoing.server.getInputStream().read()).isEqualTo(-1);
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
  void aConnectionWithoutTheHeaderIsRecognizedByItsProcess(@TempDir Path directory) throws IOException {
    Relay own = connect(Duration.ZERO).relay;
    try (ServerSocket listener = new ServerSocket(0, 1, LOOPBACK);
        Relay other = new Relay(listener.getLocalPort(), Duration.ZERO);
        ChildProcess member = new ChildProcess("member", directory.resolve("log"))) {
      own.coverConnectionsOf(member);
      own.delay(Duration.ofMillis(2));
      other.coverConnectionsOf(new ChildProcess("other", directory.resolve("log")));
      String script = "read; exec 3<>/dev/tcp/127.0.0.1/" + other.port() + "; printf x >&3; read";
      member.launch(List.of("bash", "-c", script), Map.of());
      member.process().outputWriter(US_ASCII).append('\n').flush();
      try (Socket server = listener.accept()) {
        assertThat(server.getInputStream().read()).isEqualTo('x');
        own.dropConnections();
        assertThat(server.getInputStream().read()).isEqualTo(-1);
      }
    }
  }

  @Test
  void aCutHoldsBackWhatTheMemberSendsUntilItIsReconnected() throws IOException {
    Relay member = connect(Duration.ZERO).relay;
    Ends outgoing = connectFrom(member);
    member.cut();
    outgoing.caller.getOutputStream().write(7);
    outgoing.server.setSoTimeout(100);
    assertThatThrownBy(() -> outgoing.server.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
    member.reconnect();
    outgoing.server.setSoTimeout(0);
    assertThat(outgoing.server.getInputStream().read()).isEqualTo(7);
  }
}
