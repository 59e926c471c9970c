package dev.kvorum.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.rpc.ScriptedServer.Talk;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// The application's other work does not delay the renewal of a lease.
class RenewalPriorityTest extends ScriptedTest {
  @Test
  void blockedCallbacksDelayNoOtherResult() throws Exception {
    Cluster cluster = connect();
    int callbacks = 20;
    CountDownLatch blocked = new CountDownLatch(callbacks);
    Semaphore gate = new Semaphore(0);
    for (int i = 0; i < callbacks; i++) {
      ask(cluster, RANGE)
          .thenRun(
              () -> {
                blocked.countDown();
                gate.acquireUninterruptibly();
              });
    }
    try (Talk talk = server.greet()) {
      for (int i = 0; i < callbacks; i++) {
        talk.answer(talk.awaitCall(), "");
      }
      assertThat(blocked.await(20, TimeUnit.SECONDS)).isTrue();
      CompletableFuture<byte[]> renewal = ask(cluster, RENEWAL);
      talk.answer(talk.awaitCall(), "renewed");
      assertThat(responseOf(renewal)).isEqualTo("renewed");
    } finally {
      gate.release(callbacks);
    }
  }

  @Test
  void aRenewalIsWrittenBeforeTheRestOfLargeRequests() throws Exception {
    Cluster cluster = connect();
    for (int i = 0; i < 10; i++) {
      cluster.ask(PUT, new byte[200_000], CallOptions.NONE);
    }
    try (Talk talk = server.accept()) {
      talk.send(Frame.SETTINGS, 0, 0, setting(Frame.INITIAL_WINDOW_SIZE, 1 << 20));
      int bytes = 0;
      while (bytes < Frame.INITIAL_WINDOW_BYTES) {
        bytes += talk.await(Frame.DATA).length;
      }
      ask(cluster, RENEWAL);
      int renewal = talk.awaitCall();
      talk.send(Frame.WINDOW_UPDATE, 0, 0, number(1_000));
      talk.await(Frame.DATA);
      assertThat(talk.stream()).isEqualTo(renewal);
    }
  }

  @Test
  void aRenewalGetsTheNextFreeStream() throws Exception {
    Cluster cluster = connect();
    ask(cluster, PUT);
    ask(cluster, PUT);
    try (Talk talk = server.accept()) {
      talk.send(Frame.SETTINGS, 0, 0, setting(Frame.MAX_CONCURRENT_STREAMS, 1));
      int stream = talk.awaitCall();
      ask(cluster, RENEWAL);
      talk.answer(stream, "");
      assertThat(HeaderBlock.read(talk.await(Frame.HEADERS))).containsEntry(":path", "/" + RENEWAL);
    }
  }

  @Test
  void anInterruptedThreadSendsWithoutHarmToTheConnection() throws Exception {
    Cluster cluster = connect();
    try (Talk talk = server.greet()) {
      talk.sync();
      Thread.currentThread().interrupt();
      CallStream renewal = cluster.open(RENEWAL, CallOptions.NONE);
      try {
        renewal.send(REQUEST);
      } finally {
        assertThat(Thread.interrupted()).isTrue();
      }
      talk.answer(talk.awaitCall(), "x");
      assertThat(renewal.next()).containsExactly('x');
    }
  }
}
