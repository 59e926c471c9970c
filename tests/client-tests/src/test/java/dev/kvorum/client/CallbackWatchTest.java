package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdError;
import dev.kvorum.embed.Kvorum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CallbackWatchTest implements WatchListener {
  private final Kvorum cluster = Kvorum.builder().manualClock().start();
  private final Etcd etcd = cluster.client();
  private final List<Object> calls = new CopyOnWriteArrayList<>();
  /// An executor that runs only when the test says so.
  private final Queue<Runnable> tasks = new LinkedBlockingQueue<>();

  @AfterEach
  void closeCluster() {
    cluster.close();
  }

  @Override
  public void onChanges(Changes changes) {
    calls.add(changes.revision());
    if (changes.events().getFirst().keyValue().text().equals("throw")) {
      throw new IllegalStateException("expected by the test");
    }
  }

  @Override
  public void onDisconnected() {
    calls.add("disconnected");
  }

  @Override
  public void onError(RequestException reason) {
    calls.add(reason.text());
  }

  private void runTasks() {
    for (advance(); !tasks.isEmpty(); advance()) {
      assertThat(tasks).hasSize(1);
      tasks.remove().run();
    }
  }

  private void advance() {
    cluster.clock().advance(Duration.ofSeconds(2));
  }

  @Test
  void aBusyExecutorGetsEveryRevisionInOrderAndNoneAfterTheClose() {
    Subscription subscription = etcd.watch(WatchRequest.of("key"), tasks::add, this);
    List<Long> revisions = new ArrayList<>();
    for (int i = 0; i < 600; i++) { // more than the watch buffers
      revisions.add(etcd.keys().put("key", i == 7 ? "throw" : "x".repeat(10_000)).revision());
    }
    assertThat(calls).isEmpty();
    runTasks();
    etcd.keys().put("key", "late");
    advance();
    subscription.close();
    runTasks();
    assertThat(calls).isEqualTo(revisions);
  }

  @Test
  void aDisconnectionIsReportedOnceAndBeforeLaterChanges() {
    etcd.watch(WatchRequest.of("key"), tasks::add, this);
    cluster.members().getFirst().kill();
    advance();
    cluster.members().getFirst().restart();
    long revision = etcd.keys().put("key", "").revision();
    runTasks();
    assertThat(calls).containsExactly("disconnected", revision);
  }

  @Test
  void aCompactionIsTheLastCall() {
    etcd.keys().put("key", "");
    cluster.compact();
    etcd.watch(WatchRequest.of("key").fromRevision(1), Runnable::run, this);
    etcd.keys().put("key", "");
    advance();
    assertThat(calls).containsExactly(EtcdError.COMPACTED.message());
  }

  @Test
  void anExecutorThatIsShutDownEndsTheWatchWithAnError() {
    ExecutorService executor = Executors.newSingleThreadExecutor();
    executor.shutdown();
    etcd.watch(WatchRequest.of("key"), executor, this);
    etcd.keys().put("key", "");
    advance();
    assertThat(calls).containsExactly("the executor of the watch has rejected a task");
  }
}
