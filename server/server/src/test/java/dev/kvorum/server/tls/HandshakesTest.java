package dev.kvorum.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HandshakesTest {
  @Test
  void whoCameLastGoesFirstThroughAllSteps() throws Exception {
    Handshakes handshakes = new Handshakes(1, 10);
    List<String> done = new CopyOnWriteArrayList<>();
    CountDownLatch busy = new CountDownLatch(1);
    CountDownLatch all = new CountDownLatch(3);
    Executor old = handshakes.next();
    old.execute(() -> assertThat(awaits(busy)).isTrue());
    old.execute(() -> note("old", done, all));
    Executor newer = handshakes.next();
    newer.execute(
        () -> {
          newer.execute(() -> note("second step", done, all));
          note("first step", done, all);
        });
    busy.countDown();
    assertThat(awaits(all)).isTrue();
    assertThat(done).containsExactly("first step", "second step", "old");
  }

  private static void note(String name, List<String> done, CountDownLatch all) {
    done.add(name);
    all.countDown();
  }

  private static boolean awaits(CountDownLatch latch) {
    try {
      return latch.await(20, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      return false;
    }
  }
}
