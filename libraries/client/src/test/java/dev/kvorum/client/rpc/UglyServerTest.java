package dev.kvorum.client.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.rpc.ScriptedServer.Talk;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Servers that break off, lie, flood or say nothing, and what callers hear of it.
class UglyServerTest {
  private static final String WRITE = "etcdserverpb.KV/Put";
  private static final String READ = "etcdserverpb.KV/Range";
  private static final byte[] REQUEST = "request".getBytes(UTF_8);

  private ScriptedServer server;
  private Cluster cluster;

  @BeforeEach
  void start() throws IOException {
    server = new ScriptedServer();
    cluster = new Cluster(server.settings());
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
    server.close();
  }

  private CompletableFuture<byte[]> ask(String method) {
    return cluster.ask(method, REQUEST, CallOptions.within(Duration.ofSeconds(30)));
  }

  private static String answerOf(CompletableFuture<byte[]> call) throws Exception {
    return new String(call.get(30, TimeUnit.SECONDS), UTF_8);
  }

  private static CallException failureOf(CompletableFuture<byte[]> call) {
    ExecutionException failure = catchThrowableOfType(ExecutionException.class, () -> call.get(30, TimeUnit.SECONDS));
    return (CallException) Objects.requireNonNull(failure.getCause());
  }

  @Test
  void callsThatAServerHasNotLookedAtBeforeItLeftAreMadeAgainEvenWrites() throws Exception {
    CompletableFuture<byte[]> seen = ask(WRITE);
    try (Talk first = server.greet()) {
      int stream = first.awaitCall();
      CompletableFuture<byte[]> unseen = ask(WRITE);
      first.awaitCall();
      first.goAway(stream, "bye");
      try (Talk second = server.greet()) {
        second.answer(second.awaitCall(), "second");
        assertThat(answerOf(unseen)).isEqualTo("second");
        first.answer(stream, "first");
        assertThat(answerOf(seen)).isEqualTo("first");
        first.awaitEnd();
      }
    }
  }

  @Test
  void aConnectionThatDiesEndsWritesAndRepeatsReads() throws Exception {
    List<CompletableFuture<byte[]>> writes = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      writes.add(ask(WRITE));
    }
    CompletableFuture<byte[]> read = ask(READ);
    try (Talk first = server.greet()) {
      for (int i = 0; i <= writes.size(); i++) {
        first.awaitCall();
      }
      first.reset();
    }
    for (CompletableFuture<byte[]> write : writes) {
      CallException failure = failureOf(write);
      assertThat(failure.code()).isEqualTo(GrpcCode.UNAVAILABLE);
      assertThat(failure.reached()).isTrue();
      assertThat(failure.text()).startsWith("connection error: desc = \"error reading from server: ");
    }
    try (Talk second = server.greet()) {
      second.answer(second.awaitCall(), "again");
      assertThat(answerOf(read)).isEqualTo("again");
    }
  }

  @Test
  void aRefusedStreamIsTriedAgainAndACancelledOneIsNot() throws Exception {
    CompletableFuture<byte[]> call = ask(WRITE);
    try (Talk talk = server.greet()) {
      talk.send(Frame.RST_STREAM, 0, talk.awaitCall(), new byte[] {0, 0, 0, Frame.REFUSED_STREAM});
      talk.send(Frame.RST_STREAM, 0, talk.awaitCall(), new byte[] {0, 0, 0, Frame.CANCEL});
      CallException failure = failureOf(call);
      assertThat(failure.code()).isEqualTo(GrpcCode.CANCELED);
      assertThat(failure.text()).isEqualTo("stream terminated by RST_STREAM with error code: CANCEL");
    }
  }

  @Test
  void whoSendsToAWindowThatNeverOpensWaitsAsLongAsHeLikes() throws Exception {
    try (Talk talk = server.accept()) {
      talk.send(Frame.SETTINGS, 0, 0, new byte[] {0, 4, 0, 0, 0, 0});
      talk.send(Frame.PING, 0, 0, new byte[8]);
      talk.await(Frame.PING); // the connection stands before the call's time runs
      try (CallStream call = cluster.open(WRITE, CallOptions.within(Duration.ofMillis(300)))) {
        assertThatThrownBy(() -> call.send(REQUEST)).hasMessage("context deadline exceeded");
        talk.await(Frame.RST_STREAM);
        // the others are none the worse for it
        CompletableFuture<byte[]> other = ask(WRITE);
        int stream = talk.awaitCall();
        talk.send(Frame.WINDOW_UPDATE, 0, stream, new byte[] {0, 0, 0, 100});
        assertThat(new String(talk.await(Frame.DATA), UTF_8)).endsWith("request");
        talk.answer(stream, "answer");
        assertThat(answerOf(other)).isEqualTo("answer");
      }
    }
  }

  @Test
  void aLongMessageIsSentInTheStepsThatTheServerAllows() throws Exception {
    byte[] request = new byte[100_000];
    CompletableFuture<byte[]> call = cluster.ask(WRITE, request, CallOptions.within(Duration.ofSeconds(30)));
    try (Talk talk = server.greet()) {
      int stream = talk.awaitCall();
      int bytes = 0;
      while (bytes < 65_535) {
        bytes += talk.await(Frame.DATA).length;
      }
      assertThat(bytes).isEqualTo(65_535);
      talk.send(Frame.WINDOW_UPDATE, 0, stream, new byte[] {0, 1, 0, 0});
      talk.send(Frame.WINDOW_UPDATE, 0, 0, new byte[] {0, 0, 0, 1});
      assertThat(talk.await(Frame.DATA)).hasSize(1);
      talk.send(Frame.WINDOW_UPDATE, 0, 0, new byte[] {0, 1, 0, 0});
      bytes++;
      while (bytes < Outgoing.PREFIX_BYTES + request.length) {
        bytes += talk.await(Frame.DATA).length;
      }
      talk.answer(stream, "whole");
      assertThat(answerOf(call)).isEqualTo("whole");
    }
  }

  @Test
  void whoeverReadsSlowlyHoldsTheServerBackAndNobodyElse() throws Exception {
    byte[] data = ScriptedServer.framed("x".repeat(Frame.PAYLOAD_BYTES_MAX - Outgoing.PREFIX_BYTES));
    try (CallStream slow = cluster.open(READ, CallOptions.NONE);
        Talk talk = server.greet()) {
      int stream = talk.awaitCall();
      talk.headers(stream);
      int messages = 0;
      int allowed = Exchange.WINDOW_BYTES;
      while (allowed >= data.length) {
        for (; allowed >= data.length; allowed -= data.length) {
          talk.send(Frame.DATA, 0, stream, data);
          messages++;
        }
        allowed += grantsFor(stream, talk);
      }
      // other calls are not blocked
      CompletableFuture<byte[]> other = ask(READ);
      talk.answer(talk.awaitCall(), "quick");
      assertThat(answerOf(other)).isEqualTo("quick");
      for (int i = 0; i < messages; i++) {
        assertThat(slow.next()).hasSize(data.length - Outgoing.PREFIX_BYTES);
      }
      assertThat(grantsFor(stream, talk)).isPositive();
    }
  }

  @Test
  void theWindowCoversALargeMessageAfterItsFirstBytes() throws Exception {
    int messageBytes = 10 * Exchange.WINDOW_BYTES;
    ask(READ);
    try (Talk talk = server.greet()) {
      int stream = talk.awaitCall();
      talk.headers(stream);
      talk.send(Frame.DATA, 0, stream, ByteBuffer.allocate(Outgoing.PREFIX_BYTES).putInt(1, messageBytes).array());
      assertThat(Exchange.WINDOW_BYTES + grantsFor(stream, talk)).isEqualTo(Outgoing.PREFIX_BYTES + messageBytes);
    }
  }

  /// What the client has allowed to be sent on a stream by the time it has read all that was sent.
  private static int grantsFor(int stream, Talk talk) throws IOException {
    talk.send(Frame.PING, 0, 0, new byte[8]);
    int bytes = 0;
    while (true) {
      byte[] payload = talk.next();
      if (talk.type() == Frame.PING) {
        return bytes;
      }
      if (talk.type() == Frame.WINDOW_UPDATE && talk.stream() == stream) {
        bytes += ByteBuffer.wrap(payload).getInt();
      }
    }
  }

  @Test
  void aServerThatSendsMoreThanItMayIsCutOff() throws Exception {
    try (CallStream call = cluster.open(READ, CallOptions.NONE);
        Talk talk = server.greet()) {
      int stream = talk.awaitCall();
      talk.headers(stream);
      byte[] data = ScriptedServer.framed("x".repeat(Frame.PAYLOAD_BYTES_MAX - Outgoing.PREFIX_BYTES));
      for (int i = 0; i < 3 * Exchange.WINDOW_BYTES / data.length; i++) {
        talk.send(Frame.DATA, 0, stream, data);
      }
      talk.await(Frame.RST_STREAM);
      CallException failure =
          catchThrowableOfType(
              CallException.class,
              () -> {
                while (true) {
                  assertThat(call.next()).isNotNull();
                }
              });
      assertThat(failure.code()).isEqualTo(GrpcCode.RESOURCE_EXHAUSTED);
    }
  }

  @Test
  void headersWithoutEndEndTheConnection() throws Exception {
    CompletableFuture<byte[]> call = ask(WRITE);
    try (Talk talk = server.greet()) {
      int stream = talk.awaitCall();
      talk.send(Frame.HEADERS, 0, stream, ScriptedServer.block(":status", "200"));
      byte[] more = new byte[Frame.PAYLOAD_BYTES_MAX];
      assertThatThrownBy(
              () -> {
                while (true) {
                  talk.send(Frame.CONTINUATION, 0, stream, more);
                }
              })
          .isInstanceOf(IOException.class);
      assertThat(failureOf(call).text()).contains("a header block does not end");
    }
  }

  @Test
  void aFrameThatIsTooLargeEndsTheConnection() throws Exception {
    CompletableFuture<byte[]> call = ask(WRITE);
    try (Talk talk = server.greet()) {
      talk.awaitCall();
      talk.raw((byte) 0x7f, (byte) 0xff, (byte) 0xff, (byte) 0, (byte) 0, (byte) 0, (byte) 0, (byte) 0, (byte) 1);
      assertThat(failureOf(call).text())
          .isEqualTo("connection error: desc = \"error reading from server: http2: frame too large\"");
    }
  }

  @Test
  void halfAMessageIsNone() throws Exception {
    CompletableFuture<byte[]> call = ask(WRITE);
    try (Talk talk = server.greet()) {
      int stream = talk.awaitCall();
      talk.headers(stream);
      talk.send(Frame.DATA, 0, stream, new byte[] {0, 0, 0, 0, 9, 'h', 'a', 'l', 'f'});
      talk.trailers(stream, "grpc-status", "0");
      CallException failure = failureOf(call);
      assertThat(failure.code()).isEqualTo(GrpcCode.INTERNAL);
      assertThat(failure.text()).isEqualTo("unexpected EOF");
    }
  }

  @Test
  void aMessageOfUnbelievableLengthCostsNoMemoryAndOneBeyondTheLimitIsRefused() throws Exception {
    try (Cluster careful = new Cluster(server.settings().withMessageLimits(2 << 20, 1_000))) {
      CompletableFuture<byte[]> call = careful.ask(WRITE, REQUEST, CallOptions.NONE);
      CompletableFuture<byte[]> other = ask(WRITE);
      try (Talk one = server.greet();
          Talk two = server.greet()) {
        for (Talk talk : List.of(one, two)) {
          int stream = talk.awaitCall();
          talk.headers(stream);
          talk.send(Frame.DATA, 0, stream, new byte[] {0, 0x7f, -1, -1, -1});
          talk.trailers(stream, "grpc-status", "0");
        }
        assertThat(failureOf(call).text())
            .isEqualTo("grpc: received message larger than max (2147483647 vs. 1000)");
        assertThat(failureOf(other).text()).isEqualTo("unexpected EOF");
      }
    }
  }

  @Test
  void aSilentServerIsAskedForASignOfLifeAndLeft() throws Exception {
    // on a slow machine the test needs a longer timeout to answer the first ping
    Duration timeout = Duration.ofMillis(200);
    while (!isLeftAfterTheSecondPing(timeout)) {
      timeout = timeout.multipliedBy(4);
      assertThat(timeout).as("an answered ping keeps the connection").isLessThan(Duration.ofSeconds(20));
    }
  }

  /// Answers only the first ping. @return false if the client left before its second ping
  private static boolean isLeftAfterTheSecondPing(Duration timeout) throws IOException {
    try (ScriptedServer silent = new ScriptedServer();
        Cluster asking = new Cluster(impatient(silent.settings(), timeout))) {
      CompletableFuture<byte[]> call = asking.ask(WRITE, REQUEST, CallOptions.NONE);
      try (Talk talk = silent.greet()) {
        talk.send(Frame.PING, Frame.ACK, 0, talk.await(Frame.PING));
        talk.await(Frame.PING);
        assertThat(failureOf(call).text())
            .isEqualTo("connection error: desc = \"keepalive ping failed to receive ACK within timeout\"");
        return true;
      } catch (EOFException | SocketException left) {
        return false;
      }
    }
  }

  private static ClusterSettings impatient(ClusterSettings usual, Duration timeout) {
    Duration time = Duration.ofMillis(50);
    return new ClusterSettings(usual.endpoints(), null, null, time, timeout, 1_000, 1_000);
  }

  @Test
  void whatIsNoGrpcIsToldApart() throws Exception {
    CompletableFuture<byte[]> call = ask(WRITE);
    try (Talk talk = server.greet()) {
      talk.trailers(talk.awaitCall(), ":status", "404", "content-type", "text/html");
      CallException failure = failureOf(call);
      assertThat(failure.code()).isEqualTo(GrpcCode.UNIMPLEMENTED);
      assertThat(failure.text())
          .isEqualTo(
              "unexpected HTTP status code received from server: 404 (Not Found);"
                  + " transport: received unexpected content-type \"text/html\"");
    }
  }

  @Test
  void textsBeyondAsciiArriveWhole() throws Exception {
    CompletableFuture<byte[]> call = ask(WRITE);
    try (Talk talk = server.greet()) {
      talk.headers(talk.awaitCall());
      talk.trailers(talk.stream(), "grpc-status", "13", "grpc-message", "100%25 m%C3%BCde, 5% %zz");
      assertThat(failureOf(call).text()).isEqualTo("100% müde, 5% %zz");
    }
  }

  @Test
  void nobodyThereIsToldWithTheReason() throws Exception {
    server.close();
    cluster.close();
    try (Cluster nowhere = new Cluster(server.settings())) {
      CallException failure = Unreachable.failureOf(nowhere);
      assertThat(failure).hasMessage("context deadline exceeded");
      assertThat(failure.reached()).isFalse();
      assertThat(failure.getCause())
          .hasMessageMatching(
              "connection error: desc = \"transport: Error while dialing:"
                  + " dial tcp 127.0.0.1:[0-9]+: connect: connection refused\"");
    }
  }

  @Test
  void whoCancelsIsHeardAndACallersCodeKeepsNobodyWaiting() throws Exception {
    CompletableFuture<byte[]> cancelled = ask(WRITE);
    try (Talk talk = server.greet()) {
      talk.awaitCall();
      cancelled.cancel(true);
      talk.await(Frame.RST_STREAM);
      CompletableFuture<String> nested = ask(READ).thenApply(first -> new String(ask(READ).join(), UTF_8));
      talk.answer(talk.awaitCall(), "outer");
      talk.answer(talk.awaitCall(), "inner");
      assertThat(nested.get(30, TimeUnit.SECONDS)).isEqualTo("inner");
    }
  }

  @Test
  void whoRestsBetweenTwoAttemptsHearsThatTheClientIsClosed() throws Exception {
    CompletableFuture<byte[]> refused = cluster.ask(WRITE, REQUEST, CallOptions.NONE);
    try (Talk talk = server.greet()) {
      for (int i = 0; i < 2; i++) { // there is no pause after the first refusal
        talk.send(Frame.RST_STREAM, 0, talk.awaitCall(), new byte[] {0, 0, 0, Frame.REFUSED_STREAM});
      }
      talk.send(Frame.PING, 0, 0, new byte[8]);
      talk.await(Frame.PING);
      cluster.close();
      assertThat(failureOf(refused).code()).isEqualTo(GrpcCode.CANCELED);
    }
  }
}
