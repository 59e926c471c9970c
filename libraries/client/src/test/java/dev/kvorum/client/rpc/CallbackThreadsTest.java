package dev.kvorum.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.GrpcCode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CallbackThreadsTest extends ScriptedTest {
  @Test
  void endAtCloseAfterThePendingCallbacks() throws Exception {
    Cluster cluster = connect();
    CompletableFuture<Thread> ordinary = threadOf(ask(cluster, RANGE));
    CompletableFuture<Thread> urgent = threadOf(ask(cluster, RENEWAL));
    cluster.close();
    assertThat(ordinary.get().join(Duration.ofSeconds(15))).isTrue();
    assertThat(urgent.get().join(Duration.ofSeconds(15))).isTrue();
    assertThat(failureOf(ask(cluster, RANGE)).code()).isEqualTo(GrpcCode.CANCELED);
  }

  private static CompletableFuture<Thread> threadOf(CompletableFuture<byte[]> call) {
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    call.whenComplete((response, failure) -> thread.complete(Thread.currentThread()));
    return thread;
  }
}
