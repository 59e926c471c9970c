package dev.kvorum.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.rpc.ScriptedServer.Talk;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// A write is sent again if, and only if, no server can have processed it.
class RepeatedCallsTest extends ScriptedTest {
  /// With a backoff between the connections, the last call would exceed its deadline.
  @Test
  void aCallSurvivesAnyNumberOfRenewedConnections() throws Exception {
    Cluster cluster = connect();
    int connections = RetryRules.ATTEMPTS_MAX + 2;
    CompletableFuture<byte[]> last = ask(cluster, PUT);
    for (int i = 1; i < connections; i++) {
      last = ask(cluster, PUT);
    }
    for (int i = 0; i < connections; i++) {
      try (Talk talk = server.accept()) {
        talk.send(Frame.SETTINGS, 0, 0, setting(Frame.MAX_CONCURRENT_STREAMS, 2));
        int stream = talk.awaitCall();
        talk.goAway(stream, "");
        talk.answer(stream, "connection " + i);
        talk.awaitEnd();
      }
    }
    assertThat(responseOf(last)).isEqualTo("connection " + (connections - 1));
  }

  @Test
  void aRejectedStreamSendsItsMessagesOnTheNextConnection() throws Exception {
    CallStream watch = connect().open(WATCH, CallOptions.NONE);
    watch.send(new byte[] {1}); // does not wait for a connection
    try (watch;
        Talk first = server.greet()) {
      watch.send(new byte[] {2});
      first.await(Frame.DATA);
      first.await(Frame.DATA);
      first.goAway(0, "");
      try (Talk second = server.greet()) {
        assertThat(second.await(Frame.DATA)).containsExactly(0, 0, 0, 0, 1, 1);
        assertThat(second.await(Frame.DATA)).containsExactly(0, 0, 0, 0, 1, 2);
        second.answer(second.stream(), "x");
        assertThat(watch.next()).containsExactly('x');
      }
    }
  }

  @Test
  void aWriteWithAResponseIsNotRepeatedEvenIfTheServerThenRefusesIt() throws Exception {
    Cluster cluster = connect();
    try (Talk talk = server.greet()) {
      CompletableFuture<byte[]> reset = ask(cluster, PUT);
      talk.headers(talk.awaitCall());
      talk.send(Frame.RST_STREAM, 0, talk.stream(), number(Frame.REFUSED_STREAM));
      assertThat(failureOf(reset).reached()).isTrue();

      CompletableFuture<byte[]> rejected = ask(cluster, PUT);
      talk.headers(talk.awaitCall());
      talk.goAway(0, "");
      assertThat(failureOf(rejected).reached()).isTrue();
    }
  }

  @Test
  void aWriteThatWasNotSentCompletelyIsRepeatedAfterTheConnectionIsLost() throws Exception {
    CompletableFuture<byte[]> call = ask(connect(), PUT);
    try (Talk first = server.accept()) {
      first.send(Frame.SETTINGS, 0, 0, setting(Frame.INITIAL_WINDOW_SIZE, 6));
      first.await(Frame.DATA);
      first.reset();
    }
    try (Talk second = server.greet()) {
      assertThat(second.await(Frame.DATA)).isEqualTo(ScriptedServer.framed("request"));
      second.answer(second.stream(), "done");
      assertThat(responseOf(call)).isEqualTo("done");
    }
  }

  @Test
  void aLeaseIsNotGrantedTwice() throws Exception {
    CompletableFuture<byte[]> call = ask(connect(), "etcdserverpb.Lease/LeaseGrant");
    try (Talk talk = server.greet()) {
      talk.await(Frame.DATA);
      talk.reset();
      assertThat(failureOf(call).code()).isEqualTo(GrpcCode.UNAVAILABLE);
    }
  }

  @Test
  void closingTheClientDistinguishesSentWritesFromUnsentWrites() throws Exception {
    Cluster cluster = connect();
    CompletableFuture<byte[]> sent = ask(cluster, PUT);
    CompletableFuture<byte[]> waiting = ask(cluster, PUT);
    try (Talk talk = server.accept()) {
      talk.send(Frame.SETTINGS, 0, 0, setting(Frame.MAX_CONCURRENT_STREAMS, 1));
      talk.await(Frame.DATA);
      cluster.close();
      assertThat(failureOf(sent).reached()).isTrue();
      assertThat(failureOf(waiting).reached()).isFalse();
      assertThat(failureOf(ask(cluster, PUT)).reached()).isFalse();
    }
  }

  @Test
  void aServerThatHangsUpBeforeItsPrefaceMayRequireTls() throws Exception {
    Cluster cluster = connect();
    server.accept().close();
    try (Talk retry = server.accept()) {
      retry.await(Frame.SETTINGS);
      assertThat(failureOf(cluster.ask(PUT, REQUEST, CallOptions.within(Duration.ofMillis(10)))))
          .hasStackTraceContaining("the server may require TLS");
    }
  }

  @Test
  void aTimeoutSaysWhatTheCallWaitedFor() throws Exception {
    CallOptions briefly = CallOptions.within(Duration.ofMillis(10));
    Cluster cluster = connect();
    try (Talk talk = server.accept()) {
      assertThat(failureOf(cluster.ask(PUT, REQUEST, briefly)))
          .cause()
          .hasMessageContaining("has not sent its HTTP/2 preface");
      talk.send(Frame.SETTINGS, 0, 0, setting(Frame.MAX_CONCURRENT_STREAMS, 0));
      talk.sync();
      assertThat(failureOf(cluster.ask(PUT, REQUEST, briefly))).cause().hasMessageContaining("only 0 concurrent");
      talk.send(Frame.SETTINGS, 0, 0, setting(Frame.MAX_CONCURRENT_STREAMS, 1));
      talk.sync();
      assertThat(failureOf(cluster.ask(PUT, REQUEST, briefly)))
          .hasMessage("context deadline exceeded")
          .cause()
          .hasMessage("no response from " + server.endpoint());
    }
  }
}
