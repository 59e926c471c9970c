package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.kvorum.env.Bytes;
import dev.kvorum.server.gateway.JsonClient;
import dev.kvorum.testing.Await;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.util.Base64;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A member's API in JSON, as scripts and browsers use it.
class GatewayTest {
  private static final String FOO_BAR = "{\"key\":\"Zm9v\",\"value\":\"YmFy\"}";

  @TempDir Path directory;
  private EtcdServer server;
  private JsonClient client;

  @BeforeEach
  void start() throws Exception {
    server = TestServer.start(directory, "--bcrypt-cost=4", "--max-txn-ops=100000");
    client = new JsonClient("http://127.0.0.1:" + address().getPort());
  }

  /// Nothing that was taken of the memory budget is still held once all clients have gone.
  @AfterEach
  void stop() throws Exception {
    client.close();
    TestServer.stopWhenIdle(server);
  }

  private InetSocketAddress address() {
    return server.clientAddresses().getFirst();
  }

  private static String post(String path, String body) {
    return "POST " + path + " HTTP/1.1\r\nHost: a\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
  }

  private static String chunk(String text) {
    return Integer.toHexString(text.length()) + "\r\n" + text + "\r\n";
  }

  /// Reads up to `text`, and it.
  private static String upTo(RawConnection connection, String text) throws Exception {
    StringBuilder heard = new StringBuilder();
    while (heard.indexOf(text) < 0) {
      String next = connection.read(1);
      assertThat(next).as("after %s", heard).isNotEmpty();
      heard.append(next);
    }
    return heard.toString();
  }

  @Test
  void whatIsPutCanBeReadAndWatched() throws Exception {
    assertThat(client.ask("/v3/kv/put", FOO_BAR).body()).contains("\"revision\":\"2\"");
    HttpResponse<String> range = client.ask("/v3/kv/range", "{\"key\":\"Zm9v\"}");
    assertThat(range.headers().firstValue("Content-Type")).contains("application/json");
    assertThat(range.body())
        .endsWith(
            ",\"kvs\":[{\"key\":\"Zm9v\",\"create_revision\":\"2\",\"mod_revision\":\"2\",\"version\":\"1\","
                + "\"value\":\"YmFy\"}],\"count\":\"1\"}");
    try (RawConnection watch = new RawConnection(address())) {
      watch.send(RawConnection.ascii(post("/v3/watch", "{\"create_request\":{\"key\":\"Zm9v\"}}")));
      assertThat(upTo(watch, "\n\r\n")).startsWith("HTTP/1.1 200 OK\r\n");
      assertThat(upTo(watch, "}\n")).contains("{\"result\":{\"header\":{").endsWith(",\"created\":true}}\n");
      client.ask("/v3/kv/deleterange", "{\"key\":\"Zm9v\"}");
      assertThat(upTo(watch, "}\n"))
          .endsWith(",\"events\":[{\"type\":\"DELETE\",\"kv\":{\"key\":\"Zm9v\",\"mod_revision\":\"3\"}}]}}\n");
    }
  }

  @Test
  void aRevisionThatIsReadInPiecesIsOneMessage() throws Exception {
    int keys = 100;
    for (int i = 0; i < keys; i++) {
      TestServer.put(server.member(), Bytes.utf8("f" + i), Bytes.utf8("x".repeat(100_000)));
    }
    Messages messages = new Messages();
    WebSocket socket = client.connect("/v3/watch", messages);
    String prefix = "\"key\":\"Zg==\",\"range_end\":\"Zw==\"";
    assertThat(client.ask("/v3/kv/deleterange", "{" + prefix + "}").statusCode()).isEqualTo(200);
    client.ask("/v3/kv/put", FOO_BAR);

    String create = "{\"create_request\":{" + prefix + ",\"prev_kv\":true,\"start_revision\":" + (keys + 2) + "}}";
    socket.sendText(create, true).get(20, TimeUnit.SECONDS);

    assertThat(messages.next()).endsWith(",\"created\":true}}");
    JsonObject deletion = JsonParser.parseString(messages.next()).getAsJsonObject().getAsJsonObject("result");
    assertThat(deletion.getAsJsonArray("events").size()).isEqualTo(keys);
    assertThat(messages.next()).startsWith("{\"result\":{").contains("\"value\":\"YmFy\"");
    socket.sendClose(WebSocket.NORMAL_CLOSURE, "").get(20, TimeUnit.SECONDS);
  }

  /// The next renewal is due when the lease has run half its time: the connection waits for it.
  @Test
  void aLeaseIsRenewedOverOneLongRequest() throws Exception {
    client.ask("/v3/lease/grant", "{\"ID\":7,\"TTL\":60}");
    try (RawConnection renewals = new RawConnection(address())) {
      String head = "POST /v3/lease/keepalive HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n";
      renewals.send(RawConnection.ascii(head + chunk("{\"ID\":7}{\"I")));
      assertThat(upTo(renewals, "}\n")).endsWith(",\"ID\":\"7\",\"TTL\":\"60\"}}\n");
      renewals.send(RawConnection.ascii(chunk("D\":8}")));
      assertThat(upTo(renewals, "}\n")).endsWith(",\"ID\":\"8\"}}\n");
      renewals.send(RawConnection.ascii("0\r\n\r\n"));
      assertThat(upTo(renewals, "0\r\n\r\n")).isEqualTo("\r\n0\r\n\r\n");
    }
  }

  /// etcd ends the body without a word, or waits for ever.
  @Test
  void aStreamThatBeginsWithNonsenseIsRefused() throws Exception {
    HttpResponse<String> answer = client.ask("/v3/watch", "{\"create_request\":{\"key\":\"*\"}}");
    assertThat(answer.statusCode()).isEqualTo(400);
    assertThat(answer.body())
        .isEqualTo("{\"code\":3,\"message\":\"proto: (line 1:26): invalid value for bytes field key: \\\"*\\\"\"}");
  }

  /// The client reads only after it has sent everything, as Python's does. The second request follows on the same
  /// connection, unless the first has asked for the connection to be closed.
  @ParameterizedTest
  @ValueSource(strings = {"keep-alive", "close"})
  void aRefusalReachesAClientThatIsStillSendingAndTheRestIsNotKept(String persistence) throws Exception {
    String request =
        post("/v3/kv/put", "{\"key\":\"Zm9v\",\"value\":\"" + "A".repeat(20_000_000) + "\"}")
            .replace("Host: a", "Host: a\r\nConnection: " + persistence);
    try (RawConnection connection = new RawConnection(address())) {
      connection.send(RawConnection.ascii(request.substring(0, request.length() - 1)));
      assertThat(upTo(connection, "}")).startsWith("HTTP/1.1 429 ").endsWith(" vs. 2097152)\"}");
      Await.until("nothing is held", () -> server.member().memory().usedBytes() == 0);
      connection.send(RawConnection.ascii("}" + post("/v3/kv/put", FOO_BAR)));
      assertThat(connection.read(12)).isEqualTo(persistence.equals("close") ? "" : "HTTP/1.1 200");
    }
  }

  @Test
  void theLimitOfAGrpcMessageAppliesAndTheErrorOfAStreamIsALine() throws Exception {
    String key = "{\"key\":\"" + Base64.getEncoder().encodeToString(new byte[2 << 20]) + "\"}";
    String error = "{\"code\":8,\"message\":\"grpc: received message larger than max (%d vs. 2097152)\"}";
    assertThat(client.ask("/v3/kv/range", key).body()).isEqualTo(error.formatted(2_097_157));
    HttpResponse<String> watch = client.ask("/v3/watch", "{\"create_request\":" + key + "}");
    assertThat(watch.statusCode()).isEqualTo(429);
    assertThat(watch.body()).isEqualTo("{\"error\":" + error.formatted(2_097_162) + "}\n");
  }

  @Test
  void theLimitOfARequestCountsItsMessageAndNotItsJson() throws Exception {
    String guard = "{\"key\": \"Zm9v\", \"target\": \"VERSION\", \"result\": \"EQUAL\", \"version\": \"0\"}";
    String txn = "{\"compare\": [" + (guard + ",\n" + " ".repeat(100)).repeat(40_000) + guard + "]}";
    assertThat(txn.length()).isGreaterThan(6 << 20);

    assertThat(client.ask("/v3/kv/txn", txn).body()).contains("\"succeeded\":true");
  }

  @Test
  void aRequestThatGrowsBeyondTheLimitIsRefusedBeforeItEnds() throws Exception {
    String txn = "{\"compare\":[" + ("{\"key\":\"" + "a".repeat(400) + "\"},").repeat(15_000);

    assertThat(client.ask("/v3/kv/txn", txn).body()).contains("received message larger than max");
  }

  @Test
  void anAnswerTooLargeToBeHeldComesInParts() throws Exception {
    byte[] value = new byte[500_000];
    for (int i = 0; i < 8; i++) {
      value[0] = (byte) i;
      TestServer.put(server.member(), Bytes.copyOf(new byte[] {'k', (byte) ('0' + i)}), Bytes.copyOf(value));
    }
    HttpResponse<String> all = client.ask("/v3/kv/range", "{\"key\":\"aw==\",\"range_end\":\"bA==\"}");
    assertThat(all.headers().firstValue("Content-Length")).as("in parts").isEmpty();
    assertThat(all.body()).startsWith("{\"header\":{").endsWith("\"}],\"count\":\"8\"}");
    Matcher values = Pattern.compile("\"value\":\"([^\"]*)\"").matcher(all.body());
    for (int i = 0; i < 8; i++) {
      assertThat(values.find()).isTrue();
      value[0] = (byte) i;
      assertThat(Base64.getDecoder().decode(values.group(1))).isEqualTo(value);
    }
  }

  @Test
  void whoLeavesAndWhoDoesNotReadLeaveNothingBehind() throws Exception {
    byte[] value = new byte[1_000_000];
    for (int i = 0; i < 8; i++) {
      TestServer.put(server.member(), Bytes.copyOf(new byte[] {'k', (byte) i}), Bytes.copyOf(value));
    }
    for (int i = 0; i < 20; i++) {
      try (RawConnection greedy = new RawConnection(address())) {
        greedy.send(RawConnection.ascii(post("/v3/kv/range", "{\"key\":\"aw==\",\"range_end\":\"bA==\"}")));
        greedy.read(10);
        greedy.reset();
      }
      try (RawConnection hasty = new RawConnection(address())) {
        hasty.send(RawConnection.ascii(post("/v3/kv/put", FOO_BAR).substring(0, 60 + i)));
        hasty.reset();
      }
    }
    assertThat(client.ask("/v3/kv/range", "{\"key\":\"Zm9v\"}").statusCode()).isEqualTo(200);
  }

  @Test
  void aDeadlineIsKept() throws Exception {
    for (String path : new String[] {"/v3/kv/range", "/v3/watch"}) {
      HttpResponse<String> late = client.ask(path, "{}", "Grpc-Timeout", "1n");
      assertThat(late.statusCode()).as(path).isEqualTo(504);
      assertThat(late.body()).isEqualTo("{\"code\":4,\"message\":\"context deadline exceeded\"}");
    }
    assertThat(client.ask("/v3/kv/range", "[]", "Grpc-Timeout", "1n").statusCode()).isEqualTo(400);
    assertThat(client.ask("/v3/kv/range", "{}", "Grpc-Timeout", "1s").body())
        .isEqualTo("{\"code\":3,\"message\":\"invalid grpc-timeout: 1s\"}");
  }

  @Test
  void itCanBeSwitchedOff() throws Exception {
    EtcdServer closed = TestServer.start(directory.resolve("closed"), "--enable-grpc-gateway=false");
    try (JsonClient asks = new JsonClient("http://127.0.0.1:" + closed.clientAddresses().getFirst().getPort())) {
      HttpResponse<String> answer = asks.ask("/v3/kv/range", "{\"key\":\"Zm9v\"}");
      assertThat(answer.statusCode()).isEqualTo(404);
      assertThat(answer.body()).isEqualTo("404 page not found\n");
    } finally {
      closed.stop();
    }
  }

  /// A page in a browser can have its own name lead here, but not choose what `Host` says, nor read answers without
  /// leave.
  @Test
  void pagesOfOthersNeitherWriteNorRead() throws Exception {
    Path data = directory.resolve("guarded");
    EtcdServer guarded = TestServer.start(data, "--host-whitelist=b", "--cors=http://friend:80");
    try (RawConnection page = new RawConnection(guarded.clientAddresses().getFirst())) {
      page.send(RawConnection.ascii(post("/v3/kv/put", FOO_BAR)));
      assertThat(upTo(page, "\r\n\r\n")).startsWith("HTTP/1.1 421 ");
    }
    try (RawConnection page = new RawConnection(guarded.clientAddresses().getFirst())) {
      String own = post("/v3/kv/range", FOO_BAR).replace("Host: a", "Host: b\r\nOrigin: http://page");
      page.send(RawConnection.ascii(own));
      assertThat(upTo(page, "\r\n\r\n")).startsWith("HTTP/1.1 200 ").doesNotContainIgnoringCase("Access-Control");
    } finally {
      guarded.stop();
    }
  }

  /// Each message that a WebSocket brings.
  private static final class Messages implements WebSocket.Listener {
    final LinkedBlockingQueue<String> heard = new LinkedBlockingQueue<>();
    private final StringBuilder parts = new StringBuilder();

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
      parts.append(part);
      if (last) {
        heard.add(parts.toString());
        parts.setLength(0);
      }
      socket.request(1);
      return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
      heard.add("closed: " + status);
      return null;
    }

    String next() throws InterruptedException {
      String next = heard.poll(20, TimeUnit.SECONDS);
      assertThat(next).as("a message in time").isNotNull();
      return next;
    }
  }

  /// Its token, too, comes as a browser can send it.
  @Test
  void aBrowserWatchesOverAWebSocket() throws Exception {
    client.ask("/v3/auth/user/add", "{\"name\":\"root\",\"password\":\"pw\"}");
    client.ask("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
    client.ask("/v3/auth/enable", "{}");
    String login = client.ask("/v3/auth/authenticate", "{\"name\":\"root\",\"password\":\"pw\"}").body();
    Matcher token = Pattern.compile("\"token\":\"([^\"]+)\"").matcher(login);
    assertThat(token.find()).as(login).isTrue();
    Messages messages = new Messages();
    WebSocket socket = client.connect("/v3/watch", messages, "Bearer", token.group(1));
    assertThat(socket.getSubprotocol()).isEqualTo("Bearer");
    socket.sendText("{\"create_request\":{\"key\":\"Zm", false).get(20, TimeUnit.SECONDS);
    socket.sendText("9v\"}}", true).get(20, TimeUnit.SECONDS);
    assertThat(messages.next()).startsWith("{\"result\":{").endsWith(",\"created\":true}}");
    assertThat(client.ask("/v3/kv/put", FOO_BAR, "Authorization", token.group(1)).statusCode()).isEqualTo(200);
    assertThat(messages.next()).contains("\"value\":\"YmFy\"");
    socket.sendClose(WebSocket.NORMAL_CLOSURE, "").get(20, TimeUnit.SECONDS);
    assertThat(messages.next()).isEqualTo("closed: 1000");

    Messages refusal = new Messages();
    client.connect("/v3/watches", refusal);
    assertThat(refusal.next()).isEqualTo("{\"code\":5,\"message\":\"Not Found\"}");
    assertThat(refusal.next()).isEqualTo("closed: 1000");
  }
}
