package dev.kvorum.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.rpc.ScriptedServer.Talk;
import dev.kvorum.testing.Ports;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class OnDemandTest extends ScriptedTest {
  private static Cluster onDemand(ClusterSettings settings) {
    return Cluster.onDemand(settings, Duration.ofSeconds(30));
  }

  @Test
  void aRefusedConnectionFailsCallsAndStreamsWithoutADeadline() throws Exception {
    ClusterSettings nobody = ClusterSettings.of(List.of("127.0.0.1:" + Ports.reserve()));
    for (ClusterSettings settings : List.of(nobody, nobody.withCredentials(new Credentials.Password("ann", "p")))) {
      try (Cluster cluster = onDemand(settings)) {
        CallException failure = failureOf(cluster.ask(RANGE, REQUEST, CallOptions.NONE));
        assertThat(failure.code()).isEqualTo(GrpcCode.UNAVAILABLE);
        assertThat(failure.text()).contains("connection refused");
        assertThat(failure.reached()).isFalse();
        assertThatThrownBy(() -> cluster.open(WATCH, CallOptions.NONE).next(Duration.ofSeconds(30)))
            .hasMessageContaining("connection refused");
      }
    }
  }

  @Test
  void theCallAfterAFailedAttemptConnectsAgain() throws Exception {
    try (Cluster cluster = onDemand(server.settings())) {
      CompletableFuture<byte[]> first = ask(cluster, RANGE);
      server.accept().reset();
      assertThat(failureOf(first).code()).isEqualTo(GrpcCode.UNAVAILABLE);

      CompletableFuture<byte[]> second = ask(cluster, RANGE);
      try (Talk talk = server.greet()) {
        talk.answer(talk.awaitCall(), "second");
        assertThat(responseOf(second)).isEqualTo("second");
      }
    }
  }

  @Test
  void anUnavailableServerIsNotAskedAgain() throws Exception {
    try (Cluster cluster = onDemand(server.settings())) {
      CompletableFuture<byte[]> call = ask(cluster, RANGE);
      try (Talk talk = server.greet()) {
        int stream = talk.awaitCall();
        talk.headers(stream);
        talk.trailers(stream, "grpc-status", "14", "grpc-message", "no leader");
        assertThat(failureOf(call).text()).isEqualTo("no leader");
      }
    }
  }

  @Test
  void aCallMovesToANewConnectionAfterGoAway() throws Exception {
    try (Cluster cluster = onDemand(server.settings())) {
      CompletableFuture<byte[]> first = ask(cluster, RANGE);
      try (Talk old = server.greet()) {
        int served = old.awaitCall();
        old.answer(served, "first");
        assertThat(responseOf(first)).isEqualTo("first");
        CompletableFuture<byte[]> second = ask(cluster, PUT);
        old.awaitCall();
        old.goAway(served, "max_age");
        try (Talk next = server.greet()) {
          next.answer(next.awaitCall(), "second");
          assertThat(responseOf(second)).isEqualTo("second");
        }
      }
    }
  }

  @Test
  void severalEndpointsAreRefused() {
    assertThatThrownBy(() -> onDemand(ClusterSettings.of(List.of("127.0.0.1:1", "127.0.0.1:2"))))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
