package dev.kvorum.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.server.net.Drainable;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// HTTP/1.1 as Go's servers speak it, on a connection whose time the test moves.
class HttpFrontTest {
  private static final Pattern DATE = Pattern.compile("\r\nDate: (.*)\r\n");

  private HttpHandler handler = exchange -> exchange.answer(HttpAnswer.plain(200, "at " + exchange.query().path()));
  private final HttpFront front =
      new HttpFront(
          new CleanPaths(exchange -> handler.handle(exchange)), new MemoryBudget(64 << 20), HttpDeadlines.OF_CLIENTS);

  private final EmbeddedChannel connection = new EmbeddedChannel();

  HttpFrontTest() {
    connection.freezeTime();
    front.addTo(connection.pipeline());
  }

  @AfterEach
  void close() {
    connection.finishAndReleaseAll();
  }

  private void send(String text) {
    connection.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.ISO_8859_1));
  }

  private String answer() {
    StringBuilder all = new StringBuilder();
    for (ByteBuf part = connection.readOutbound(); part != null; part = connection.readOutbound()) {
      all.append(part.toString(StandardCharsets.UTF_8));
      part.release();
    }
    return all.toString();
  }

  private String ask(String line, String... headers) {
    send(line + "\r\nHost: a\r\n" + String.join("", headers) + "\r\n");
    return answer();
  }

  private boolean isOpenAfter(Duration more) {
    connection.advanceTimeBy(more.toNanos(), TimeUnit.NANOSECONDS);
    connection.runScheduledPendingTasks();
    return connection.isOpen();
  }

  @Test
  void everyAnswerIsDated() {
    for (String path : List.of("/x", "//x", "*")) {
      String answer = ask("GET " + path + " HTTP/1.1");
      Matcher date = DATE.matcher(answer);
      assertThat(date.find()).as(answer).isTrue();
      assertThat(ZonedDateTime.parse(date.group(1), DateTimeFormatter.RFC_1123_DATE_TIME))
          .isCloseTo(ZonedDateTime.now(ZoneOffset.UTC), within(1, ChronoUnit.MINUTES));
    }
  }

  /// Scripts look for headers in the letters that etcd writes them with.
  @Test
  void headersAreWrittenAsEtcdWritesThem() {
    assertThat(ask("GET /x HTTP/1.1")).contains("\r\nContent-Length: 5\r\n");
  }

  /// As many as Go's servers take: a megabyte.
  @ParameterizedTest
  @ValueSource(ints = {9_000, 100_000, 1_000_000})
  void longHeadersAreTaken(int length) {
    assertThat(ask("GET /x HTTP/1.1", "X: " + "a".repeat(length) + "\r\n")).startsWith("HTTP/1.1 200 OK\r\n");
    assertThat(ask("GET /x?" + "a".repeat(length) + " HTTP/1.1")).startsWith("HTTP/1.1 200 OK\r\n");
    String many = "Cookie: abcdefgh=ijklmnop\r\n".repeat(length / 27);
    assertThat(ask("GET /x HTTP/1.1", many)).startsWith("HTTP/1.1 200 OK\r\n");
  }

  @Test
  void longerOnesAreRefusedAndTheConnectionEnds() {
    assertThat(ask("GET /x HTTP/1.1", "X: " + "a".repeat(1_100_000) + "\r\n"))
        .startsWith("HTTP/1.1 431 Request Header Fields Too Large\r\n");
    assertThat(connection.isOpen()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "GET, //health, /health",
    "GET, /a//b/?c=//d&e, /a/b/?c=//d&e",
    "POST, //health, /health",
    "HEAD, /a/../health, /health",
    "GET, /./health, /health",
    "GET, /../../health, /health",
    "GET, //, /",
    "GET, http://a//health, /health",
  })
  void pathsAstrayAreSentWhereTheyMeant(String method, String path, String meant) {
    assertThat(ask(method + " " + path + " HTTP/1.1"))
        .startsWith("HTTP/1.1 307 Temporary Redirect\r\n")
        .contains("\r\nLocation: " + meant + "\r\n");
    assertThat(connection.isOpen()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"/a%2Fb, /a/b", "/a+b, /a+b", "/a%20b, /a b", "/, /", "http://a/b, /b", "/b/, /b/", "/a%2F%2Fb, /a//b"})
  void otherPathsAreServedAsTheyAre(String path, String served) {
    assertThat(ask("GET " + path + " HTTP/1.1")).startsWith("HTTP/1.1 200 OK\r\n").endsWith("\r\n\r\nat " + served);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /x HTTP/1.1\r\n\r\n", "GET /x HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n", "GET x HTTP/1.1\r\nHost: a\r\n\r\n",
        "GET /%zz HTTP/1.1\r\nHost: a\r\n\r\n"
      })
  void whatIsNoRequestIsRefusedAndTheConnectionEnds(String request) {
    send(request);
    assertThat(answer()).startsWith("HTTP/1.1 400 Bad Request\r\n");
    assertThat(connection.isOpen()).isFalse();
  }

  /// However busily: each byte comes before any silence could be noticed.
  @Test
  void whoSendsHeadersForEverIsEndedAtTheDeadline() {
    send("GET /x HTTP/1.1\r\n");
    for (int second = 1; second < 300; second++) {
      send("X" + second + ": a\r\n");
      assertThat(isOpenAfter(Duration.ofSeconds(1))).as("after %d s", second).isTrue();
    }
    assertThat(isOpenAfter(Duration.ofSeconds(1))).isFalse();
  }

  /// As in etcd. A client such as Python's `http.client` does not retry on a connection that the server has closed.
  @Test
  void theDeadlineOfAClientBeginsWithTheFirstByteOfEachRequest() {
    for (int i = 0; i < 2; i++) {
      assertThat(isOpenAfter(Duration.ofDays(1))).isTrue();
      assertThat(ask("GET /x HTTP/1.1")).startsWith("HTTP/1.1 200 OK\r\n");
    }
    send("G");
    assertThat(isOpenAfter(Duration.ofSeconds(299))).isTrue();
    assertThat(isOpenAfter(Duration.ofSeconds(1))).isFalse();
  }

  @Test
  void theDeadlineOfAPeerBeginsAnewWithEachAnswer() {
    connection.pipeline().toMap().values().forEach(connection.pipeline()::remove);
    new HttpFront(front.handler(), front.memory(), HttpDeadlines.ofPeers(1, 1)).addTo(connection.pipeline());
    for (int i = 0; i < 5; i++) {
      assertThat(isOpenAfter(Duration.ofSeconds(299))).isTrue();
      assertThat(ask("GET /x HTTP/1.1")).startsWith("HTTP/1.1 200 OK\r\n");
    }
    assertThat(isOpenAfter(Duration.ofSeconds(300))).isFalse();
  }

  @Test
  void aDrainClosesAnIdleConnectionAtOnce() {
    ask("GET /x HTTP/1.1");
    Drainable.tryDrain(connection);
    assertThat(connection.isOpen()).isFalse();
  }

  @Test
  void aDrainMakesTheRunningRequestTheLast() {
    List<HttpExchange> exchanges = new ArrayList<>();
    handler = exchanges::add;
    send("GET /1 HTTP/1.1\r\nHost: a\r\n\r\nGET /2 HTTP/1.1\r\nHost: a\r\n\r\n");
    Drainable.tryDrain(connection);
    assertThat(connection.isOpen()).isTrue();
    exchanges.getFirst().answer(HttpAnswer.empty(200));
    assertThat(answer()).startsWith("HTTP/1.1 200 OK\r\n").contains("\r\nConnection: close\r\n");
    assertThat(connection.isOpen()).isFalse();
    assertThat(exchanges).hasSize(1);
  }

  @Test
  void requestsSentAheadAreAnsweredInTheirOrder() {
    send("GET /1 HTTP/1.1\r\nHost: a\r\n\r\nGET /2 HTTP/1.1\r\nHost: a\r\n\r\n");
    assertThat(answer()).containsSubsequence("at /1", "at /2");
  }

  @Test
  void aRequestWhoseClientHasClosedItsSideIsAbandonedUnlessItsResponseIsPrompt() {
    List<HttpExchange> waiting = new ArrayList<>();
    handler = waiting::add;
    send("GET /1 HTTP/1.1\r\nHost: a\r\n\r\nGET /2 HTTP/1.1\r\nHost: a\r\n\r\n");
    connection.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    assertThat(isOpenAfter(Duration.ofMillis(900))).isTrue();
    waiting.getFirst().answer(HttpAnswer.plain(200, "prompt"));
    assertThat(answer()).endsWith("prompt");

    AtomicBoolean isOver = new AtomicBoolean();
    waiting.get(1).whenOver(() -> isOver.set(true));
    assertThat(isOpenAfter(Duration.ofMillis(900))).isTrue();
    assertThat(isOpenAfter(Duration.ofMillis(100))).isFalse();
    connection.runPendingTasks();
    assertThat(isOver).isTrue();
  }

  @Test
  void aRequestThatHasWaitedLongIsAbandonedAsSoonAsItsClientCloses() {
    handler = exchange -> {};
    send("GET /lock HTTP/1.1\r\nHost: a\r\n\r\n");
    assertThat(isOpenAfter(Duration.ofSeconds(1))).isTrue();
    connection.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);

    assertThat(connection.isOpen()).isFalse();
  }

  // ---- In pieces ----

  /// Takes a body piece by piece, when the test says so.
  private static final class Reader implements HttpExchange.BodyReader {
    final StringBuilder text = new StringBuilder();
    Runnable next = () -> {};
    boolean ended;

    @Override
    public void piece(ByteBuf piece, Runnable next) {
      text.append(piece.toString(StandardCharsets.US_ASCII));
      piece.release();
      this.next = next;
    }

    @Override
    public void ended() {
      ended = true;
    }

    @Override
    public void broken(IOException why) {
      text.append("[").append(why.getMessage()).append("]");
    }
  }

  @Test
  void aBodyIsHandedOnAsItsReaderAsksForIt() {
    Reader reader = new Reader();
    handler = exchange -> exchange.read(reader);
    send("PUT /x HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n2\r\nde\r\n0\r\n\r\n");
    assertThat(reader.text).hasToString("abc");
    reader.next.run();
    assertThat(reader.text).hasToString("abcde");
    assertThat(reader.ended).isFalse();
    reader.next.run();
    assertThat(reader.ended).isTrue();
  }

  @Test
  void aBodyThatBreaksOffIsToldItsReader() {
    Reader reader = new Reader();
    handler = exchange -> exchange.read(reader);
    send("PUT /x HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nabc");
    reader.next.run();
    connection.close();
    assertThat(reader.text).hasToString("abc[connection lost]");
    assertThat(reader.ended).isFalse();
  }

  @Test
  void whoWaitsForAWordBeforeHeSendsABodyGetsItOnceSomebodyReads() {
    Reader reader = new Reader();
    AtomicReference<HttpExchange> asked = new AtomicReference<>();
    handler = asked::set;
    String head = "PUT /x HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\nExpect: 100-continue\r\n\r\n";
    send(head);
    assertThat(answer()).isEmpty();
    Objects.requireNonNull(asked.get()).read(reader);
    assertThat(answer()).isEqualTo("HTTP/1.1 100 Continue\r\n\r\n");
    send("abc");
    reader.next.run();
    assertThat(reader.ended).isTrue();
    Objects.requireNonNull(asked.get()).answer(HttpAnswer.empty(204));
    assertThat(answer()).startsWith("HTTP/1.1 204 No Content\r\n").doesNotContain("Content-Length", "Connection");
    assertThat(connection.isOpen()).isTrue();
    send(head);
    Objects.requireNonNull(asked.get()).answer(HttpAnswer.empty(404));
    assertThat(answer()).startsWith("HTTP/1.1 404 Not Found\r\n").contains("\r\nConnection: close\r\n");
    assertThat(connection.isOpen()).as("nobody knows whether the body comes").isFalse();
  }

  private static ByteBuf ascii(String text) {
    return Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII);
  }

  private static void tell(HttpExchange exchange) {
    HttpStream stream = exchange.begin(HttpAnswer.empty(200));
    stream.write(ascii("abc"));
    stream.write(ascii("de"));
    stream.end();
  }

  @Test
  void anAnswerOfUnknownLengthComesInChunks() {
    handler = HttpFrontTest::tell;
    assertThat(ask("GET /x HTTP/1.1"))
        .contains("\r\nTransfer-Encoding: chunked\r\n")
        .endsWith("\r\n\r\n3\r\nabc\r\n2\r\nde\r\n0\r\n\r\n");
    assertThat(connection.isOpen()).isTrue();
    assertThat(ask("HEAD /x HTTP/1.1")).endsWith("\r\n\r\n").doesNotContain("abc");
    assertThat(connection.isOpen()).isTrue();
  }

  @Test
  void toAnOldClientItEndsWithTheConnection() {
    handler = HttpFrontTest::tell;
    assertThat(ask("GET /x HTTP/1.0", "Connection: keep-alive\r\n"))
        .startsWith("HTTP/1.0 200 OK\r\n")
        .doesNotContain("chunked")
        .endsWith("\r\n\r\nabcde");
    assertThat(connection.isOpen()).isFalse();
  }

  @Test
  void anOldClientMayKeepItsConnection() {
    assertThat(ask("GET /x HTTP/1.0", "Connection: keep-alive\r\n")).contains("\r\nConnection: keep-alive\r\n");
    assertThat(connection.isOpen()).isTrue();
    assertThat(ask("GET /x HTTP/1.0")).contains("\r\nConnection: close\r\n");
    assertThat(connection.isOpen()).isFalse();
  }

  @Test
  void aBodyThatNobodyWantsIsPassedOver() {
    assertThat(ask("GET /x HTTP/1.1", "Content-Length: 5\r\n")).endsWith("at /x");
    send("abcdeGET /y HTTP/1.1\r\nHost: a\r\n\r\n");
    assertThat(answer()).endsWith("at /y");
  }

  @Test
  void oneWithoutEndIsNot() {
    assertThat(ask("GET /x HTTP/1.1", "Content-Length: 1000000000\r\n")).endsWith("at /x");
    String some = "a".repeat(1 << 16);
    int sent = 0;
    for (; connection.isOpen() && sent < 2_000; sent++) {
      send(some);
    }
    assertThat(sent).as("pieces of 64 KiB").isEqualTo(1_025);
  }

  @Test
  void whatFailsInAnAnswerEndsTheConnection() {
    handler =
        exchange -> {
          throw new IllegalStateException("as a test wants it");
        };
    assertThat(ask("GET /x HTTP/1.1")).isEmpty();
    assertThat(connection.isOpen()).isFalse();
  }
}
