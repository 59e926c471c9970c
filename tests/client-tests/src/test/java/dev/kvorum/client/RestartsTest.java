package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.Condition.Relation;
import dev.kvorum.client.rpc.Cluster;
import dev.kvorum.client.rpc.ClusterSettings;
import dev.kvorum.embed.EmbeddedMember;
import dev.kvorum.embed.Kvorum;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A client of members that are stopped and started again.
class RestartsTest {
  private static final Duration TTL = Duration.ofSeconds(20);

  @Test
  @Timeout(120)
  void watchesLeasesAndLocksOutliveEveryMember() throws Exception {
    try (Kvorum cluster = Kvorum.builder().members(3).start();
        Etcd etcd = Etcd.connect(Endpoints.of(cluster));
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        Watch watch = etcd.watch(KeyRange.prefix("k/"));
        Lease lease = etcd.leases().keep(TTL);
        Lock lock = etcd.lock("lock", lease)) {
      Turns turns = new Turns(etcd);
      List<Future<?>> lockers = List.of(threads.submit(turns::take), threads.submit(turns::take));
      List<String> written = new ArrayList<>();
      for (EmbeddedMember member : cluster.members()) {
        member.stop();
        write(etcd, written, 10);
        member.restart();
        write(etcd, written, 10);
      }
      List<String> told = new ArrayList<>();
      while (told.size() < written.size()) {
        watch.next().events().forEach(event -> told.add(event.keyValue().text()));
      }
      assertThat(told).isEqualTo(written);
      assertThat(lease.hold()).isEqualTo(Lease.Hold.SURE);
      assertThat(lock.isHeld()).isTrue();
      assertThat(etcd.keys().run(Txn.when(lock.isMine())).succeeded()).isTrue();
      turns.taken.acquire(11);
      turns.isOver.set(true);
      for (Future<?> locker : lockers) {
        locker.get();
      }
    }
  }

  @Test
  @Timeout(120)
  void aLockThatIsGivenBackWhileNobodyAnswersComesFree() throws Exception {
    HurriedTimer time = new HurriedTimer();
    try (Kvorum cluster = Kvorum.start();
        Etcd hasty =
            Etcd.over(new Cluster(ClusterSettings.of(List.of(Endpoints.of(cluster)))), time, HurriedTimer.STEP);
        Etcd etcd = Etcd.connect(Settings.of(Endpoints.of(cluster)).within(Duration.ofSeconds(60)))) {
      Lease next = etcd.leases().keep(Duration.ofHours(1));
      Lock lock = hasty.lock("lock", hasty.leases().keep(Duration.ofHours(1)));
      cluster.members().getFirst().stop();
      time.hurries = true;
      assertThatThrownBy(lock::close).isInstanceOf(RequestException.class);
      time.hurries = false;
      cluster.members().getFirst().restart();
      assertThat(etcd.tryLock("lock", next, ChronoUnit.FOREVER.getDuration())).isPresent();
    }
  }

  @Test
  @Timeout(120)
  void watchesOutliveTheirTokenAndAreToldWhyTheyAreRefused() throws Exception {
    try (Kvorum cluster = Kvorum.start();
        Etcd nobody = Etcd.connect(Endpoints.of(cluster));
        Etcd root = Etcd.connect(Settings.of(Endpoints.of(cluster)).as("root", "pw").within(Duration.ofSeconds(60)))) {
      nobody.users().add("root", "pw");
      nobody.users().grantRole("root", "root");
      nobody.users().enableAuth();
      assertThatThrownBy(() -> nobody.watch(KeyRange.all())).hasMessageContaining("user name is empty");
      assertThatThrownBy(() -> root.watch(KeyRange.between("z", "a"))).hasMessageContaining("range is empty");
      Watch watch = root.watch(KeyRange.all());
      root.users().changePassword("root", "pw"); // which invalidates root's tokens
      Watch later = root.watch(KeyRange.all());
      root.users().changePassword("root", "pw");
      cluster.members().getFirst().restart();
      long revision = root.keys().repeating().put("k", "v").revision();
      assertThat(watch.next().revision()).isEqualTo(revision);
      assertThat(later.next().revision()).isEqualTo(revision);
    }
  }

  /// Writes each value exactly once, although responses are lost. There is no other writer, so a failed condition shows
  /// that an earlier attempt succeeded.
  private static void write(Etcd etcd, List<String> written, int count) {
    for (int i = 0; i < count; i++) {
      String key = "k/" + i;
      String value = "v" + written.size();
      long before = etcd.keys().get(key).map(KeyValue::modRevision).orElse(0L);
      Txn once = Txn.when(Condition.modRevision(key, Relation.EQUAL, before)).then(Put.of(key, value));
      etcd.keys().repeating().within(Duration.ofSeconds(60)).run(once);
      written.add(value);
    }
  }

  /// Real time. While it hurries, each reading adds [#STEP], so that a request with that timeout ends at once.
  private static final class HurriedTimer implements Scheduler {
    static final Duration STEP = Duration.ofSeconds(60);

    volatile boolean hurries;
    private final AtomicLong aheadNanos = new AtomicLong();

    @Override
    public long nanos() {
      return REAL.nanos() + aheadNanos.addAndGet(hurries ? STEP.toNanos() : 0);
    }

    @Override
    public void after(long nanos, Runnable task) {
      REAL.after(nanos, task);
    }
  }

  /// What two may never do at once, though both want to all the time.
  private static final class Turns {
    private final Etcd etcd;
    private final AtomicBoolean isTaken = new AtomicBoolean();
    private final AtomicBoolean isOver = new AtomicBoolean();
    private final Semaphore taken = new Semaphore(0);

    Turns(Etcd etcd) {
      this.etcd = etcd;
    }

    Void take() throws InterruptedException {
      try (Lease lease = etcd.leases().keep(TTL)) {
        while (!isOver.get()) {
          try (Lock lock = etcd.lock("turn", lease)) {
            assertThat(isTaken.getAndSet(true) && lock.isHeld()).as("two have the lock").isFalse();
            work();
          } catch (RequestException e) {
            assertThat(lease.hold()).as(e.toString()).isNotEqualTo(Lease.Hold.LOST);
          }
        }
      }
      return null;
    }

    private void work() {
      try {
        etcd.keys().get("anything"); // takes as long as the cluster has trouble
      } finally {
        isTaken.set(false);
        taken.release();
      }
    }
  }
}
