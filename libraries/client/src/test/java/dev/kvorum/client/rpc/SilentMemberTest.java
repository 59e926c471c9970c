package dev.kvorum.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.rpc.ScriptedServer.Talk;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// Members that are frozen, and connections that a firewall has dropped.
class SilentMemberTest extends ScriptedTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void callsAvoidAFrozenMemberUntilItAnswersAPing() throws Exception {
    try (ScriptedServer other = new ScriptedServer()) {
      Cluster cluster = connect(ClusterSettings.of(List.of(server.endpoint(), other.endpoint())));
      CompletableFuture<byte[]> stuck = ask(cluster, PUT);
      try (Talk frozen = server.greet()) {
        frozen.awaitCall();
        byte[] ping = frozen.await(Frame.PING);
        stuck.cancel(false);
        try (Talk healthy = other.greet()) {
          for (int i = 0; i < 4; i++) {
            CompletableFuture<byte[]> put = ask(cluster, PUT);
            healthy.answer(healthy.awaitCall(), "done");
            assertThat(responseOf(put)).isEqualTo("done");
          }
          frozen.send(Frame.PING, Frame.ACK, 0, ping);
          frozen.sync();
          CompletableFuture<byte[]> put = ask(cluster, PUT);
          frozen.answer(frozen.awaitCall(), "back");
          assertThat(responseOf(put)).isEqualTo("back");
        }
      }
    }
  }

  @Test
  void aWriteIsNotLostOnAConnectionThatDiedIdle() throws Exception {
    // every connection counts as idle, and a ping has time until the connection is reset
    Duration time = Duration.ofNanos(1);
    Cluster cluster =
        connect(new ClusterSettings(List.of(server.endpoint()), null, null, time, Duration.ofMinutes(1), 100, 100));
    try (Talk dead = server.greet()) {
      dead.sync();
      CompletableFuture<byte[]> put = ask(cluster, PUT);
      dead.next();
      assertThat(dead.type()).isEqualTo(Frame.PING);
      dead.reset();
      try (Talk next = server.greet()) {
        next.send(Frame.PING, Frame.ACK, 0, next.await(Frame.PING));
        next.answer(next.awaitCall(), "done");
        assertThat(responseOf(put)).isEqualTo("done");
      }
    }
  }

  @Test
  void tooManyPingsDoublesTheKeepAliveTimeOncePerConnection() throws Exception {
    Cluster cluster = connect();
    ask(cluster, PUT);
    try (Talk talk = server.greet()) {
      int stream = talk.awaitCall();
      talk.goAway(stream, Frame.ENHANCE_YOUR_CALM, "another reason");
      talk.sync();
      assertThat(cluster.newKeepAlive().timeNanos()).isEqualTo(10 * SECOND);
      talk.goAway(stream, Frame.ENHANCE_YOUR_CALM, "too_many_pings");
      talk.goAway(stream, Frame.ENHANCE_YOUR_CALM, "too_many_pings");
      talk.sync();
      assertThat(cluster.newKeepAlive().timeNanos()).isEqualTo(20 * SECOND);
    }
  }

  @Test
  void thereIsOnlyOneExtraPingAfterEachResponse() {
    KeepAlive keepAlive = new KeepAlive(10 * SECOND, 6 * SECOND, 0);
    keepAlive.requestSent(0);
    assertThat(keepAlive.nanosUntilPing(0, true, false)).isEqualTo(10 * SECOND);
    assertThat(keepAlive.nanosUntilPing(SECOND, true, true)).isZero();
    keepAlive.pingSent(SECOND);
    keepAlive.frameReceived(SECOND, false);

    keepAlive.requestSent(2 * SECOND);
    assertThat(keepAlive.isOverdue(3 * SECOND)).isTrue();
    assertThat(keepAlive.nanosUntilPing(3 * SECOND, true, true)).isEqualTo(8 * SECOND);
    assertThat(keepAlive.nanosUntilPing(3 * SECOND, false, true)).isEqualTo(KeepAlive.NEVER);
    assertThat(keepAlive.isOverdue(60 * SECOND)).as("the member gets another call").isFalse();
    assertThat(keepAlive.needsPingBeforeCall(60 * SECOND)).isFalse();
    assertThat(keepAlive.nanosUntilPing(60 * SECOND, true, true)).as("a ping follows that call").isZero();

    keepAlive.frameReceived(60 * SECOND, true);
    assertThat(keepAlive.needsPingBeforeCall(69 * SECOND)).isFalse();
    assertThat(keepAlive.needsPingBeforeCall(70 * SECOND)).isTrue();
  }

  @Test
  void anExtraPingDoesNotEndAConnectionEarlier() {
    KeepAlive keepAlive = new KeepAlive(10 * SECOND, 6 * SECOND, 0);
    keepAlive.pingSent(SECOND);
    assertThat(keepAlive.isDead(15 * SECOND)).isFalse();
    assertThat(keepAlive.isDead(16 * SECOND)).isTrue();
  }

  @Test
  void zeroTurnsPingsOffAndSelectsTheDefaultTimeout() {
    ClusterSettings settings = server.settings().withKeepAlive(Duration.ZERO, Duration.ZERO);
    assertThat(settings.keepAliveTime()).isGreaterThan(Duration.ofDays(365));
    assertThat(settings.keepAliveTimeout()).hasSeconds(20);
  }
}
