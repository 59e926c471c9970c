package dev.kvorum.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.WatchCancelReason;
import dev.kvorum.client.rpc.ScriptedServer.Talk;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// A client without credentials is the user of its certificate.
class OldAuthRevisionTest extends ScriptedTest {
  private static void refuse(Talk talk, EtcdError error) throws IOException {
    int stream = talk.awaitCall();
    talk.headers(stream);
    talk.trailers(stream, "grpc-status", Integer.toString(error.code().number()), "grpc-message", error.message());
  }

  @Test
  void aWriteOfACertificateUserIsSentAgain() throws Exception {
    CompletableFuture<byte[]> put = ask(connect(), PUT);
    try (Talk talk = server.greet()) {
      refuse(talk, EtcdError.AUTH_OLD_REVISION);
      talk.answer(talk.awaitCall(), "done");
      assertThat(responseOf(put)).isEqualTo("done");
    }
  }

  @Test
  void aStreamOfACertificateUserMayStartAgainOnlyForAnOldRevision() {
    Cluster cluster = connect();
    assertThat(cluster.renewToken(WatchCancelReason.AUTH_OLD_REVISION.text())).isTrue();
    assertThat(cluster.renewToken(EtcdError.USER_EMPTY.message())).isFalse();
    assertThat(cluster.renewToken(EtcdError.INVALID_AUTH_TOKEN.message())).isFalse();
  }

  @Test
  void aGivenTokenStaysOld() throws Exception {
    CompletableFuture<byte[]> put = ask(connect(server.settings().withCredentials(new Credentials.Token("t"))), PUT);
    try (Talk talk = server.greet()) {
      refuse(talk, EtcdError.AUTH_OLD_REVISION);
      assertThat(failureOf(put).text()).isEqualTo(EtcdError.AUTH_OLD_REVISION.message());
    }
  }
}
