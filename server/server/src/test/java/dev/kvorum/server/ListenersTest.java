package dev.kvorum.server;

import static dev.kvorum.server.RawConnection.PREFACE;
import static dev.kvorum.server.RawConnection.ascii;
import static dev.kvorum.server.RawConnection.call;
import static dev.kvorum.server.RawConnection.headers;
import static dev.kvorum.server.RawConnection.join;
import static dev.kvorum.server.RawConnection.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.server.net.Entrance;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.Ports;
import dev.kvorum.testing.Tier;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// How whole servers keep their connections, seen from the other end of the socket.
class ListenersTest {
  private static final RangeRequest RANGE =
      RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();

  /// How an HTTP/2 frame begins that resets a stream: its length and type.
  private static final String RESET = "\0\0\4\3";

  @TempDir Path directory;

  private static InetSocketAddress free() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.reserve());
  }

  private static String url(InetSocketAddress address) {
    return "http://127.0.0.1:" + address.getPort();
  }

  /// What the kernel has planned for the server's end of a connection, by its table of sockets: `02` and the hundredths
  /// of a second until it looks after a silent peer.
  private static String timerOfServer(RawConnection connection, InetSocketAddress server) throws IOException {
    Pattern ports = Pattern.compile(":%04X \\S+:%04X ".formatted(server.getPort(), connection.localPort()));
    for (String table : List.of("/proc/net/tcp", "/proc/net/tcp6")) {
      for (String line : Files.readAllLines(Path.of(table))) {
        if (ports.matcher(line).find()) {
          return line.trim().split("\\s+")[5];
        }
      }
    }
    return ""; // the kernel may leave out a line while other sockets come and go
  }

  @Test
  void thePeersOfEveryPortAreLookedAfterWithinHalfAMinute() throws Exception {
    assumeTrue(Files.exists(Path.of("/proc/net/tcp")), "/proc/net/tcp is missing");
    List<InetSocketAddress> ports = new ArrayList<>(List.of(free(), free(), free()));
    EtcdServer server =
        TestServer.start(
            directory,
            "--listen-peer-urls=" + url(ports.get(0)),
            "--initial-advertise-peer-urls=" + url(ports.get(0)),
            "--initial-cluster=m=" + url(ports.get(0)),
            "--listen-metrics-urls=" + url(ports.get(1)),
            "--listen-client-http-urls=" + url(ports.get(2)));
    ports.add(server.clientAddresses().getFirst());
    try {
      for (InetSocketAddress port : ports) {
        boolean grpc = port == ports.getLast();
        try (RawConnection connection = new RawConnection(port)) {
          connection.send(grpc ? PREFACE : ascii("GET /version HTTP/1.1\r\nHost: a\r\n\r\n"));
          connection.read(9); // it has been accepted, then
          List<String> timers = new ArrayList<>();
          // the table shows the retransmission timer until the answer is acknowledged
          Await.until(
              "a keep-alive timer on " + port,
              () -> {
                timers.add(timerOfServer(connection, port));
                return timers.getLast().startsWith("02:");
              });
          int hundredths = Integer.parseInt(timers.getLast().substring(3), 16);
          assertThat(hundredths).as("hundredths, on %s", port).isBetween(1, 3_000);
        }
      }
    } finally {
      server.stop();
    }
  }

  @Test
  void whoComesBeforeTheMemberIsReadyWaits() throws Exception {
    EtcdServer server = EtcdServer.start(TestServer.config(directory), (what, cause) -> {});
    try (RawConnection connection = new RawConnection(server.clientAddresses().getFirst())) {
      connection.send(ascii("GET /health HTTP/1.1\r\nHost: a\r\n\r\n"));
      server.whenReady().get(30, TimeUnit.SECONDS);
      server.serveClients();
      assertThat(connection.read(15)).isEqualTo("HTTP/1.1 200 OK");
    } finally {
      server.stop();
    }
  }

  /// A member asks another again on the same connection: it would hear of a start that has failed long ago.
  @Test
  void aStartThatFailsKeepsNobodyConnected() throws Exception {
    EventLoops loops = new EventLoops(1);
    Listeners listeners = new Listeners(TestServer.config(directory).listeners(), loops, loops);
    listeners.peers()
        .serve(urls -> Entrance.OPEN, pipeline -> pipeline.writeAndFlush(Unpooled.wrappedBuffer(ascii("wait"))));
    try (RawConnection connection = new RawConnection(listeners.peers().addresses().getFirst())) {
      assertThat(connection.read(4)).isEqualTo("wait");
      listeners.end();
      assertThat(connection.readAll()).isEmpty();
    } finally {
      loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
  }

  /// The settings take a second at least, as in Go.
  @Test
  void aClientThatDoesNotAnswerPingsIsEndedAfterTheTimesThatWereSet() throws Exception {
    EtcdServer server = TestServer.start(directory, "--grpc-keepalive-interval=1s", "--grpc-keepalive-timeout=1s");
    try (RawConnection connection = new RawConnection(server.clientAddresses().getFirst())) {
      long begun = System.nanoTime();
      connection.send(PREFACE);
      connection.readAll();
      Duration took = Duration.ofNanos(System.nanoTime() - begun);
      assertThat(took).isGreaterThanOrEqualTo(Duration.ofMillis(1_900));
      if (Tier.current() == Tier.LONG) {
        assertThat(took).isLessThanOrEqualTo(Duration.ofMillis(9_000));
      }
    } finally {
      server.stop();
    }
  }

  /// A client that was paused resumes its watches after a lost connection, and takes a reset one for cancelled.
  @Test
  void aClientThatDoesNotAnswerPingsLosesItsConnectionWithoutAReset() throws Exception {
    EtcdServer server = TestServer.start(directory, "--grpc-keepalive-interval=1s", "--grpc-keepalive-timeout=1s");
    try (RawConnection connection = new RawConnection(server.clientAddresses().getFirst())) {
      connection.send(join(PREFACE, call(1, "etcdserverpb.Watch/Watch")));
      assertThat(connection.readAll()).as("all frames").doesNotContain(RESET);
    } finally {
      server.stop();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "1", "4294967295"})
  void anyNumberOfStreamsCanBeSet(String streams) throws Exception {
    EtcdServer server = TestServer.start(directory, "--max-concurrent-streams=" + streams);
    try (RawConnection connection = new RawConnection(server.clientAddresses().getFirst())) {
      connection.send(join(PREFACE, call(1, "etcdserverpb.KV/Range"), message(1, RANGE, true)));
      assertThat(connection.awaitAnswer(1)).as("ended without an answer").isFalse();
    } finally {
      server.stop();
    }
  }

  @ParameterizedTest
  @CsvSource({"'', '', false", ":authority, a, true", "host, a, true"})
  void whoDoesNotSayWhomHeAsksIsRefused(String name, String value, boolean answered) throws Exception {
    EtcdServer server = TestServer.start(directory);
    try (RawConnection connection = new RawConnection(server.clientAddresses().getFirst())) {
      List<String> head =
          new ArrayList<>(List.of(":method", "POST", ":scheme", "http", ":path", "/etcdserverpb.KV/Range"));
      if (!name.isEmpty()) {
        head.addAll(List.of(name, value));
      }
      head.addAll(List.of("content-type", "application/grpc", "te", "trailers"));
      connection.send(join(PREFACE, headers(1, head.toArray(String[]::new)), message(1, RANGE, true)));
      assertThat(connection.awaitAnswer(1)).as("ended without an answer").isEqualTo(!answered);
    } finally {
      server.stop();
    }
  }

  @Test
  void metricsAreCompressedForWhoAsksForIt() throws Exception {
    EtcdServer server = TestServer.start(directory);
    try {
      InetSocketAddress address = server.clientAddresses().getFirst();
      for (String accepted : List.of("gzip", "deflate, GZIP;q=0.5", "br , gzip")) {
        String answer = metrics(address, accepted);
        assertThat(answer).as(accepted).contains("\r\nContent-Encoding: gzip\r\n");
        byte[] body = answer.substring(answer.indexOf("\r\n\r\n") + 4).getBytes(StandardCharsets.ISO_8859_1);
        assertThat(new GZIPInputStream(new ByteArrayInputStream(body)).readAllBytes())
            .asString(StandardCharsets.UTF_8)
            .contains("\netcd_server_has_leader 1\n");
      }
      for (String accepted : List.of("", "identity", "gzip;q=0", "gzip;q=0.000", "zstd", "*")) {
        assertThat(metrics(address, accepted))
            .as(accepted)
            .doesNotContain("Content-Encoding")
            .contains("\netcd_server_has_leader 1\n");
      }
    } finally {
      server.stop();
    }
  }

  private static String metrics(InetSocketAddress address, String accepted) throws IOException {
    try (RawConnection connection = new RawConnection(address)) {
      connection.send(
          ascii("GET /metrics HTTP/1.1\r\nHost: a\r\nConnection: close\r\nAccept-Encoding: " + accepted + "\r\n\r\n"));
      return connection.readAll();
    }
  }
}
