package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.Ports;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What `--enable-ui` changes on the HTTP ports.
class ConsoleHttpTest {
  private static final String SCRIPT = "/ui/lib/preact/dist/preact.module.js";
  private static final String LOCAL = "Host: localhost:1";
  private static final String FOREIGN = LOCAL + "; Origin: https://other.test";
  private static final String RANGE = "POST /v3/kv/range";
  private static final String CONSOLE_RANGE = "POST /ui/api/kv/range";
  private static final String WEBSOCKET =
      "; Connection: upgrade; Upgrade: websocket; Sec-WebSocket-Version: 13; Sec-WebSocket-Key: a2V5";
  private static final int METRICS_PORT = Ports.reserve();
  private static final List<EtcdServer> SERVERS = new ArrayList<>();

  @TempDir static Path directory;
  private static int port;

  @BeforeAll
  static void startWithTheConsole() throws Exception {
    port =
        start(
            "--enable-ui", "--advertise-client-urls=http://member.test:2379",
            "--listen-metrics-urls=http://127.0.0.1:" + METRICS_PORT);
  }

  @AfterAll
  static void stop() {
    SERVERS.forEach(EtcdServer::stop);
  }

  @Test
  void aFileHasItsTypeAndIsRevalidated() throws IOException {
    String head = ask(port, "HEAD " + SCRIPT, LOCAL);
    assertThat(head)
        .startsWith("200")
        .contains("text/javascript", "no-cache", "nosniff", "no-referrer", "Resource-Policy: same-origin")
        .contains("default-src 'none'", "frame-ancestors 'none'")
        .doesNotContain("Access-Control", "Opener-Policy");
    String etag = head.replaceFirst("(?s).*ETag: (\\S+).*", "$1");
    assertThat(ask(port, "GET " + SCRIPT, LOCAL + "; If-None-Match: W/" + etag))
        .startsWith("304")
        .doesNotContain("Content-Length");
    assertThat(ask(port, "GET " + SCRIPT, LOCAL + "; If-None-Match: \"old\"; Sec-Fetch-Site: same-origin"))
        .startsWith("200")
        .contains("Opener-Policy: same-origin");
    assertThat(ask(port, "POST " + SCRIPT, LOCAL)).startsWith("405");
    assertThat(ask(port, "GET /ui", LOCAL)).startsWith("307").contains("Location: ui/");
    assertThat(ask(port, "GET /", LOCAL)).startsWith("307").contains("Location: ui/");
    assertThat(ask(METRICS_PORT, "GET /", LOCAL)).startsWith("404");
    assertThat(ask(METRICS_PORT, "GET " + SCRIPT, LOCAL)).startsWith("404");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "%2e%2e/console/lib/diff/lib/index.mjs", "lib%2f%2fdiff/lib/index.mjs", "..%2fserver/EtcdServer.class",
        "lib", "lib/", "a%00.js", "missing.js", "api/missing"
      })
  void otherNamesAreNotFound(String name) throws IOException {
    assertThat(ask(port, "GET /ui/" + name, LOCAL)).startsWith("404");
  }

  @ParameterizedTest
  @CsvSource({
    "200, Host: localhost:9; Origin: http://localhost:9",
    "200, Host: 192.0.2.1:9; Origin: http://192.0.2.1:9",
    "200, Host: [::1]:9; Origin: http://[::1]:9",
    "200, Host: Member.test:443; Origin: https://member.test",
    "200, Host: 127.0.0.1:9; Origin: https://proxy.test; Sec-Fetch-Site: same-origin",
    "200, Host: 127.0.0.1:9; Origin: http://proxy.test; X-Forwarded-Host: proxy.test",
    "403, Host: localhost:9; Origin: http://localhost:8",
    "403, Host: localhost:9; Origin: null",
    "403, Host: localhost:9; Sec-Fetch-Site: same-site",
    "403, Host: localhost:9; Sec-Fetch-Site: cross-site; Sec-Fetch-Dest: document",
    "421, Host: rebound.test:9; Origin: http://rebound.test:9",
    "421, Host: rebound.test:9; Origin: http://rebound.test:9; X-Forwarded-Host: localhost:9"
  })
  void onlyPagesOfTheOwnOriginMayCall(String status, String headers) throws IOException {
    assertThat(ask(port, RANGE, headers)).startsWith(status).doesNotContain("Access-Control");
    assertThat(ask(port, CONSOLE_RANGE, headers)).startsWith(status).doesNotContain("Access-Control");
  }

  @Test
  void aProxyIsAskedNotToBufferTheAnswers() throws IOException {
    assertThat(ask(port, CONSOLE_RANGE, LOCAL)).startsWith("200").contains("X-Accel-Buffering: no");
  }

  @Test
  void anotherOriginMayOnlyLink() throws IOException {
    String crossSite = LOCAL + "; Sec-Fetch-Site: cross-site; Sec-Fetch-Dest: ";
    assertThat(ask(port, "GET /ui", crossSite + "document")).startsWith("307");
    assertThat(ask(port, "GET /debug/vars", crossSite + "document")).startsWith("403");
    assertThat(ask(port, "GET /health", crossSite + "image")).startsWith("403");
    assertThat(ask(port, "OPTIONS /v3/kv/put", FOREIGN)).startsWith("403");
    assertThat(ask(port, "GET /v3/watch", FOREIGN + WEBSOCKET)).startsWith("403");
    assertThat(ask(METRICS_PORT, "POST /debug/log-level", FOREIGN)).startsWith("403");
  }

  @Test
  void programsMayUseAnyHostName() throws IOException {
    String socket = "Host: any.test; Origin: http://any.test" + WEBSOCKET;
    assertThat(ask(port, RANGE, "Host: any.test")).startsWith("200");
    assertThat(ask(port, "GET /v3/watch", socket)).startsWith("101");
    assertThat(ask(port, "GET /v3/watch", socket + "; User-Agent: Mozilla/5.0")).startsWith("421");
    assertThat(ask(port, "GET /ui/", "Host: any.test")).startsWith("421");
  }

  @ParameterizedTest
  @CsvSource({"*, *, *", "https://other.test:443, https://other.test, 'localhost,proxy.test'"})
  void flagsAllowOtherHostsAndOutsideTheConsoleOtherOrigins(String cors, String header, String hosts) throws Exception {
    int open = start("--enable-ui", "--cors=" + cors, "--host-whitelist=" + hosts);
    assertThat(ask(open, RANGE, FOREIGN)).startsWith("200").contains("Allow-Origin: " + header);
    assertThat(ask(open, CONSOLE_RANGE, FOREIGN)).startsWith("403");
    assertThat(ask(open, CONSOLE_RANGE, "Host: proxy.test; Origin: http://proxy.test"))
        .startsWith("200")
        .doesNotContain("Access-Control");
  }

  @Test
  void theConsoleDoesNotNeedTheGateway() throws Exception {
    int closed = start("--enable-ui", "--enable-grpc-gateway=false");
    assertThat(ask(closed, RANGE, LOCAL)).startsWith("404");
    assertThat(ask(closed, CONSOLE_RANGE, LOCAL)).startsWith("200").contains("no-store");
  }

  @Test
  void withoutTheFlagThereIsNoConsoleAndAllOriginsMayCall() throws Exception {
    int plain = start();
    assertThat(ask(plain, "GET " + SCRIPT, LOCAL)).startsWith("404");
    assertThat(ask(plain, CONSOLE_RANGE, LOCAL)).startsWith("404");
    assertThat(ask(plain, RANGE, FOREIGN)).startsWith("200").contains("Allow-Origin: *");
  }

  private static int start(String... flags) throws Exception {
    SERVERS.add(TestServer.start(directory.resolve("m" + SERVERS.size()), flags));
    return SERVERS.getLast().clientAddresses().getFirst().getPort();
  }

  /// @param headers separated by semicolons
  /// @return the head of the response, from the status on
  private static String ask(int port, String request, String headers) throws IOException {
    String body = request.startsWith("POST") ? "{\"key\":\"YQ==\"}" : "";
    String lines = request + " HTTP/1.1; " + headers + "; Content-Length: " + body.length() + "; ; " + body;
    try (RawConnection connection = new RawConnection(new InetSocketAddress("127.0.0.1", port))) {
      connection.send(RawConnection.ascii(lines.replace("; ", "\r\n")));
      StringBuilder head = new StringBuilder();
      while (head.indexOf("\r\n\r\n") < 0) {
        head.append(connection.read(1).charAt(0));
      }
      return head.substring("HTTP/1.1 ".length());
    }
  }
}
