package dev.kvorum.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdError;
import dev.kvorum.client.rpc.ScriptedServer.Talk;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// A renewal is a call with one response whose stream stays open until that response has arrived.
class RenewalCallTest extends ScriptedTest {
  @Test
  void completesWithTheFirstResponseAndHalfClosesOnlyThen() throws Exception {
    CompletableFuture<byte[]> renewal = ask(connect(), RENEWAL);
    try (Talk talk = server.greet()) {
      int stream = talk.awaitCall();
      talk.await(Frame.DATA);
      assertThat(talk.has(Frame.END_STREAM)).isFalse();
      talk.headers(stream);
      talk.message(stream, "renewed");
      assertThat(responseOf(renewal)).isEqualTo("renewed");
      assertThat(talk.await(Frame.DATA)).isEmpty();
      assertThat(talk.has(Frame.END_STREAM)).isTrue();
    }
  }

  @Test
  void getsANewTokenWhenTheOldOneIsRefused() throws Exception {
    Cluster cluster = connect(server.settings().withCredentials(new Credentials.Password("user", "password")));
    CompletableFuture<byte[]> renewal = ask(cluster, RENEWAL);
    try (Talk talk = server.greet()) {
      talk.answer(talk.awaitCall(), "\u0012\u0003old");
      int refused = talk.awaitCall();
      talk.headers(refused);
      talk.trailers(refused, "grpc-status", "16", "grpc-message", EtcdError.INVALID_AUTH_TOKEN.message());
      talk.answer(talk.awaitCall(), "\u0012\u0003new");
      assertThat(HeaderBlock.read(talk.await(Frame.HEADERS))).containsValue("new");
      talk.answer(talk.stream(), "renewed");
      assertThat(responseOf(renewal)).isEqualTo("renewed");
    }
  }
}
