package dev.kvorum.server;

import static dev.kvorum.server.RawConnection.PREFACE;
import static dev.kvorum.server.RawConnection.call;
import static dev.kvorum.server.RawConnection.headers;
import static dev.kvorum.server.RawConnection.join;
import static dev.kvorum.server.RawConnection.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.testing.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// gRPC and both versions of HTTP on one port.
class FirstRequestTest {
  private static final byte[] RANGE =
      join(
          PREFACE, call(1, "etcdserverpb.KV/Range"),
          message(1, RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build(), true));

  @TempDir Path directory;

  private EtcdServer server;

  @BeforeEach
  void start() throws Exception {
    server = TestServer.start(directory);
  }

  @AfterEach
  void stop() {
    server.stop();
  }

  private String curl(String... words) throws IOException, InterruptedException {
    InetSocketAddress address = server.clientAddresses().getFirst();
    List<String> all = new ArrayList<>(List.of("curl", "-s", "-i", "--max-time", "20"));
    all.addAll(List.of(words));
    all.set(all.size() - 1, "http://127.0.0.1:" + address.getPort() + all.getLast());
    Process curl = new ProcessBuilder(all).redirectErrorStream(true).start();
    String said = new String(curl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(curl.waitFor()).as(said).isZero();
    return said;
  }

  private static boolean isCurlThere() {
    try {
      Process curl = new ProcessBuilder("curl", "--version").start();
      return new String(curl.getInputStream().readAllBytes(), StandardCharsets.UTF_8).contains("HTTP2");
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void curlIsAnsweredInEitherVersion() throws Exception {
    assumeTrue(isCurlThere(), "curl with HTTP/2 is missing");
    String healthy = "{\"health\":\"true\",\"reason\":\"\"}";
    assertThat(curl("--http1.1", "/health")).startsWith("HTTP/1.1 200 OK\r\n").endsWith(healthy);
    assertThat(curl("--http2", "/health")).startsWith("HTTP/1.1 200 OK\r\n").endsWith(healthy);
    assertThat(curl("--http2-prior-knowledge", "/health")).startsWith("HTTP/2 200").endsWith(healthy);
    assertThat(curl("--http2-prior-knowledge", "/metrics")).contains("\netcd_server_has_leader 1\n");
    assertThat(curl("--http2-prior-knowledge", "--head", "//health")).startsWith("HTTP/2 307");
    assertThat(curl("--http2-prior-knowledge", "--data", "a".repeat(100_000), "/health")).startsWith("HTTP/2 405");
  }

  @Test
  void aGrpcClientHearsTheSettingsOnce() throws Exception {
    try (RawConnection connection = new RawConnection(server.clientAddresses().getFirst())) {
      connection.send(RANGE);
      assertThat(connection.awaitAnswer(1)).as("ended without an answer").isFalse();
      assertThat(connection.settingsHeard()).isOne();
    }
  }

  /// The head of a request whose body is yet to come.
  private static byte[] version(int stream) {
    return headers(stream, ":method", "GET", ":scheme", "http", ":path", "/version", ":authority", "a");
  }

  @Test
  void requestsForHttpThatDoNotEndAreBooked() throws Exception {
    MemoryBudget memory = server.member().memory();
    try (RawConnection connection = new RawConnection(server.clientAddresses().getFirst())) {
      connection.send(PREFACE);
      for (int i = 0; i < 50; i++) {
        connection.send(version(2 * i + 1));
      }
      connection.awaitAnswer(99);
      Await.until("49 requests are booked", () -> memory.usedBytes() == 49 * 16 * 1024);
    }
    Await.until("given back when the client goes", () -> memory.usedBytes() == 0);
  }

  @Test
  void whileTheMemoryIsFullHttpIsAnsweredOneRequestAtATime() throws Exception {
    MemoryBudget memory = server.member().memory();
    long refusals = memory.refusals();
    memory.force(memory.limitBytes());
    try (RawConnection connection = new RawConnection(server.clientAddresses().getFirst())) {
      connection.send(join(PREFACE, version(1), version(3)));
      connection.awaitAnswer(1);
      Await.until("the second is refused", () -> memory.refusals() > refusals);
      memory.give(memory.limitBytes());
      connection.send(version(5));
      connection.awaitAnswer(5);
    }
  }

  @Test
  void aRequestMayComeByteByByte() throws Exception {
    try (RawConnection connection = new RawConnection(server.clientAddresses().getFirst())) {
      for (byte one : RANGE) {
        connection.send(new byte[] {one});
      }
      assertThat(connection.awaitAnswer(1)).as("ended without an answer").isFalse();
    }
  }
}
