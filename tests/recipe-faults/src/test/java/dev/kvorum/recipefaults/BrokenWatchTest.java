package dev.kvorum.recipefaults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.NotDoneException;
import dev.kvorum.client.Scheduler;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import dev.kvorum.client.rpc.Calls;
import dev.kvorum.recipefaults.process.ClientProcess;
import dev.kvorum.recipefaults.process.Journal;
import dev.kvorum.recipes.PrefixCache;
import java.time.Duration;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BrokenWatchTest {
  /// Ends the watch stream during each request, and answers the request half a second later.
  private record BreakingCalls(Calls calls, Scheduler clock, Queue<CallStream> streams) implements Calls {
    @Override
    public CompletableFuture<byte[]> ask(String method, byte[] request, CallOptions options) {
      streams.forEach(CallStream::close);
      CompletableFuture<Boolean> delay = new CompletableFuture<>();
      clock.afterNonBlocking(TimeUnit.MILLISECONDS.toNanos(500), () -> delay.complete(true));
      return delay.thenCompose(_ -> calls.ask(method, request, options));
    }

    @Override
    public CallStream open(String method, CallOptions options) {
      CallStream stream = calls.open(method, options);
      streams.add(stream);
      return stream;
    }

    @Override
    public void close() {}
  }

  @Test
  void aCacheWhoseWatchBreaksDuringEachReadFailsToOpenAsInAnOutage() {
    try (EmbeddedCluster cluster = new EmbeddedCluster()) {
      Random random = new Random(1);
      Scheduler clock = cluster.clock();
      Calls calls = new BreakingCalls(cluster.connect(random), clock, new ConcurrentLinkedQueue<>());
      ClientProcess process = new ClientProcess("p", calls, Duration.ofSeconds(5), clock, random, new Journal(clock));
      CompletableFuture<PrefixCache> cache =
          CompletableFuture.supplyAsync(() -> PrefixCache.open(process.etcd(), "a/"), process.scheduler()::run);

      cluster.advance(Duration.ofSeconds(20));

      assertThat(cache.exceptionNow()).hasMessageContaining("each read").isInstanceOf(NotDoneException.class);
    }
  }
}
