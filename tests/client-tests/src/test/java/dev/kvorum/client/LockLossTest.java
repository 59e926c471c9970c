package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.rpc.Cluster;
import dev.kvorum.client.rpc.ClusterSettings;
import dev.kvorum.embed.Kvorum;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// How locks and elections are lost, refused and released, on one server.
@Timeout(60)
class LockLossTest {
  /// So long that no renewal can be what reports a loss.
  private static final Duration TTL = Duration.ofHours(1);

  private static Kvorum cluster;
  private static Etcd etcd;

  @BeforeAll
  static void start() {
    cluster = Kvorum.start();
    etcd = Etcd.connect(Endpoints.of(cluster));
  }

  @AfterAll
  static void stop() {
    etcd.close();
    cluster.close();
  }

  private static Lease lease() {
    return etcd.leases().keep(TTL);
  }

  private static Etcd clientOn(Scheduler timer) {
    return Etcd.over(new Cluster(ClusterSettings.of(List.of(Endpoints.of(cluster)))), timer, Duration.ofSeconds(30));
  }

  private static boolean holds(Condition condition) {
    return etcd.keys().run(Txn.when(condition)).succeeded();
  }

  @Test
  void aHolderWhoseKeyIsDeletedIsTold() throws Exception {
    Lock lock = etcd.lock("deleted", lease());
    etcd.keys().delete(KeyRange.of(lock.key()));
    lock.lost().get();
    assertThat(lock.isHeld()).isFalse();
  }

  @Test
  void aLeaderWhoseLeaseIsRevokedIsTold() throws Exception {
    Lease lease = lease();
    Leadership leadership = etcd.election("revoked").campaign(lease, "one");
    etcd.leases().revoke(lease.id());
    leadership.lost().get();
    assertThat(leadership.isHeld()).isFalse();
    assertThatThrownBy(() -> leadership.proclaim("two")).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void neitherABusyCommonPoolNorBlockedCallbacksDelayTheReportOfALoss() throws Exception {
    Semaphore blocker = new Semaphore(0);
    int blocked = ForkJoinPool.getCommonPoolParallelism() + 16;
    try {
      for (int i = 0; i < blocked; i++) {
        ForkJoinPool.commonPool().execute(blocker::acquireUninterruptibly);
      }
      Lease lease = lease();
      Lock first = etcd.lock("busy/1", lease);
      Lock second = etcd.lock("busy/2", lease);
      CountDownLatch told = new CountDownLatch(6);
      Runnable blocking =
          () -> {
            told.countDown();
            blocker.acquireUninterruptibly();
          };
      first.lost().thenRun(blocking);
      first.lost().thenRun(blocking);
      second.lost().thenRunAsync(blocking);
      lease.onChange(hold -> blocking.run());
      lease.onChange(hold -> blocking.run());
      Scheduler.REAL.after(0, blocking);
      synchronized (lease) {
        etcd.leases().revoke(lease.id());
        told.await();
      }
      etcd.keys().submit(Get.of("busy")).get();
    } finally {
      blocker.release(2 * blocked);
    }
  }

  @Test
  void aLockThatWasInDoubtStaysLostThoughItsKeyRemains() throws Exception {
    ManualTimer time = new ManualTimer();
    try (Etcd client = clientOn(time)) {
      Lease lease = client.leases().keep(TTL);
      Lock lock = client.lock("doubt", lease);
      CompletableFuture<Void> lost = lock.lost();
      BlockingQueue<Lease.Hold> told = new LinkedBlockingQueue<>();
      lease.onChange(told::add);
      time.stall(TTL); // the late renewal is sent before the late doubt
      assertThat(List.of(told.take(), told.take(), told.take()))
          .containsExactly(Lease.Hold.SURE, Lease.Hold.DOUBTFUL, Lease.Hold.SURE);
      assertThat(lease.hold()).isEqualTo(Lease.Hold.SURE);
      assertThat(lock.isHeld()).isFalse();
      assertThat(holds(lock.isMine())).isFalse();
      lost.get();
    }
  }

  @Test
  void noLockIsReturnedWhileItsLeaseIsInDoubt() throws Exception {
    ManualTimer time = new ManualTimer();
    ScriptedCalls outage = new ScriptedCalls().then(ScriptedCalls.failure(ScriptedCalls.UNSENT));
    long id = etcd.leases().grant(TTL).id();
    Lease lease = new Lease(new Requests(outage, time, TTL), id, TTL.toNanos(), time.nanos());
    time.stall(TTL);
    assertThat(etcd.tryLock("outage", lease, Duration.ZERO)).isEmpty();
    lease.abandon();
    assertThatThrownBy(() -> etcd.election("outage").campaign(lease, "")).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void aKeyThatBlocksTheQueueIsNamed() {
    Lease lease = lease();
    etcd.keys().put("reports/today", "done");
    etcd.keys().run(Put.of("workers/7", "here").lease(lease));
    assertThatThrownBy(() -> etcd.lock("reports", lease))
        .isInstanceOf(ForeignKeyException.class)
        .hasMessageContaining("reports/today");
    assertThatThrownBy(() -> etcd.election("workers").campaign(lease, ""))
        .isInstanceOfSatisfying(ForeignKeyException.class, e -> assertThat(e.key().text()).isEqualTo("workers/7"));
  }

  @Test
  void aPendingInterruptEndsLockButDoesNotPreventARelease() throws Exception {
    Lease lease = lease();
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> etcd.lock("interrupted", lease)).isInstanceOf(InterruptedException.class);
    Lock lock = etcd.lock("interrupted", lease);
    Thread.currentThread().interrupt();
    lock.close();
    assertThatThrownBy(() -> etcd.keys().put("interrupted/x", "")).isInstanceOf(NotDoneException.class);
    assertThat(Thread.interrupted()).isTrue();
    assertThat(etcd.keys().get(KeyRange.prefix("interrupted/")).keyValues()).isEmpty();
    Thread.currentThread().interrupt();
    lease.close();
    assertThat(Thread.interrupted()).isTrue();
    assertThat(etcd.leases().list()).doesNotContain(lease.id());
  }

  @Test
  void resigningCompletesLost() throws Exception {
    Leadership leadership = etcd.election("resigned").campaign(lease(), "one");
    CompletableFuture<Void> lost = leadership.lost();
    leadership.close();
    assertThat(lost).isDone();
    assertThat(leadership.lost()).isDone();
  }

  @Test
  void aClosedClientLosesItsLocksAndSendsNothing() throws Exception {
    Etcd client = Etcd.connect(Endpoints.of(cluster));
    Lock lock = client.lock("closed", client.leases().keep(TTL));
    client.close();
    lock.lost().get();
    assertThatThrownBy(() -> client.keys().put("a", "1"))
        .isInstanceOf(NotDoneException.class)
        .hasMessage("the client is closed");
  }

  @Test
  void anObserverSurvivesTheCompactionOfWhatItHasNotRead() throws Exception {
    Election election = etcd.election("observed");
    long compacted = etcd.keys().put("other", "1").revision();
    Leadership leadership = election.campaign(lease(), "one");
    etcd.keys().compact(leadership.revision(), false);
    try (Leaders leaders = new Leaders(election, election.watchFrom(compacted))) {
      assertThat(leaders.next().text()).isEqualTo("one");
      CompletableFuture<Void> proclaimed = CompletableFuture.runAsync(() -> leadership.proclaim("two"));
      assertThat(leaders.next().text()).isEqualTo("two");
      proclaimed.get();
    }
  }
}
