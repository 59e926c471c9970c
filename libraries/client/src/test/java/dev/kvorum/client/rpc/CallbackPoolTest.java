package dev.kvorum.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class CallbackPoolTest {
  @Test
  void tasksWhoseThreadCannotStartRunLater() throws Exception {
    AtomicInteger starts = new AtomicInteger();
    ThreadFactory failingTwice =
        task ->
            new Thread(task) {
              @Override
              public void start() {
                if (starts.incrementAndGet() <= 2) {
                  throw new OutOfMemoryError("unable to create native thread");
                }
                super.start();
              }
            };
    try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
      CallbackPool pool = new CallbackPool(failingTwice, 1, timer);
      pool.endIdleThreads();
      CountDownLatch done = new CountDownLatch(1_000);
      for (int i = 0; i < 1_000; i++) {
        pool.execute(done::countDown);
      }
      assertThat(done.await(20, TimeUnit.SECONDS)).isTrue();
    }
  }
}
