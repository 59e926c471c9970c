package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LostFuturesTest {
  private final LostFutures futures = new LostFutures(Scheduler.REAL);

  @Test
  void aCallerThatEndsItsFutureAffectsNoOther() throws Exception {
    CompletableFuture<Void> other = futures.add();
    futures.add().cancel(true);
    futures.add().complete(null);
    assertThat(other).isNotDone();
    futures.completeAll();
    other.get();
    assertThat(futures.add()).isCompleted();
  }

  @Test
  void blockedCallbacksDelayNoneOfManyPolledFutures() throws Exception {
    Semaphore gate = new Semaphore(0);
    CountDownLatch told = new CountDownLatch(2);
    Runnable blocking =
        () -> {
          told.countDown();
          gate.acquireUninterruptibly();
        };
    CompletableFuture.anyOf(futures.add(), new CompletableFuture<>()).thenRun(blocking);
    List<CompletableFuture<Void>> polled = Stream.generate(futures::add).limit(50_000).toList();
    futures.add().thenRun(blocking);
    try {
      futures.completeAll();
      futures.awaitDone();
      assertThat(polled.stream().allMatch(CompletableFuture::isDone)).isTrue();
      told.await();
    } finally {
      gate.release(2);
    }
  }
}
