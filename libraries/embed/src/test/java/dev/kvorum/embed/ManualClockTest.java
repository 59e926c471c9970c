package dev.kvorum.embed;

import static dev.kvorum.embed.KvorumTest.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.Changes;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Event;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Lease;
import dev.kvorum.client.Lock;
import dev.kvorum.client.Put;
import dev.kvorum.client.PutResult;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Scheduler;
import dev.kvorum.client.Watch;
import dev.kvorum.testing.Tier;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ManualClockTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration SECOND = Duration.ofSeconds(1);

  @RegisterExtension final Leftovers leftovers = new Leftovers();

  private record Outcome(String first, String second, long term, long revision, long index, Duration elapsed) {}

  private static Kvorum start(int members) {
    return Kvorum.builder().members(members).manualClock().start();
  }

  @Test
  void aLeaseEndsAndACutOffLeaderIsReplacedWithTheSameResultEveryTime() {
    Set<Outcome> outcomes = new HashSet<>();
    for (int run = Tier.count("kvorum.runs", 3, 1_000); run > 0; run--) {
      outcomes.add(expireLeaseAndReplaceLeader());
    }
    assertThat(outcomes).hasSize(1);
  }

  /// An idle hour is mostly heartbeats, so they are rare here.
  private static Outcome expireLeaseAndReplaceLeader() {
    Duration election = SECOND.multipliedBy(10);
    Kvorum.Builder builder = Kvorum.builder().heartbeatInterval(SECOND).electionTimeout(election);
    try (Kvorum etcd = builder.members(3).manualClock().start()) {
      Etcd client = etcd.client();
      client.keys().run(Put.of("session", "alive").lease(client.leases().grant(HOUR).id()));
      etcd.clock().advance(HOUR.minus(SECOND));
      assertThat(client.keys().get("session")).isPresent();
      etcd.clock().advance(SECOND.multipliedBy(2));
      assertThat(client.keys().get("session")).isEmpty();

      EmbeddedMember first = etcd.leader();
      first.cutOff();
      assertThatIllegalStateException().isThrownBy(etcd::leader).withMessageContaining("advance the clock");
      etcd.clock().advance(election.multipliedBy(3));
      EmbeddedMember second = etcd.leader();
      assertThat(second).isNotSameAs(first);
      assertThat(first.isLeader()).isFalse();
      long revision = client.keys().put("after", "election").revision();
      var status = client.maintenance().status();
      return new Outcome(
          first.name(), second.name(), status.raftTerm(), revision, status.raftIndex(), etcd.clock().elapsed());
    }
  }

  @Test
  void aWatchHasItsEventWhenTheClockReturns() throws Exception {
    try (Kvorum etcd = start(1)) {
      Etcd client = etcd.client();
      for (int i = Tier.count(20, 2_000); i > 0; i--) {
        client.keys().run(Put.of("k", "v").lease(client.leases().grant(SECOND.multipliedBy(5)).id()));
        try (Watch watch = client.watch(KeyRange.of("k"))) {
          etcd.clock().advance(SECOND.multipliedBy(6));
          Changes changes = watch.next(Duration.ZERO);
          assertThat(changes).isNotNull();
          assertThat(changes.events()).extracting(Event::kind).containsExactly(Event.Kind.DELETE);
        }
      }
    }
  }

  @Test
  void aClientRenewsItsLeaseByTheClockAndLosesItsLockWhenItIsCutOff() throws Exception {
    try (Kvorum etcd = start(3)) {
      EmbeddedMember member = etcd.member("member-3");
      Lease lease = member.client().leases().keep(SECOND.multipliedBy(10));
      Lock lock = member.client().lock("lock", lease);
      List<Lease.Hold> told = new CopyOnWriteArrayList<>();
      lease.onChange(told::add);
      CompletableFuture<Void> lost = lock.lost();
      etcd.clock().advance(Duration.ofMinutes(5));
      assertThat(lock.isHeld()).isTrue();

      member.cutOff();
      etcd.clock().advance(SECOND.multipliedBy(15));
      assertThat(lost).isDone();
      assertThat(told).containsExactly(Lease.Hold.SURE, Lease.Hold.DOUBTFUL);
      assertThat(etcd.client().keys().get(KeyRange.of(lock.key())).count()).isZero();

      member.reconnect();
      etcd.clock().advance(SECOND.multipliedBy(5));
      assertThat(told).endsWith(Lease.Hold.LOST);
    }
  }

  @Test
  void requestsAHandOverAndALongCompactionTakeNoTime() {
    try (Kvorum etcd = start(3)) {
      Duration before = etcd.clock().elapsed();
      EmbeddedMember first = etcd.leader();
      first.stop();
      IntStream.range(0, 2_500).forEach(i -> etcd.client().keys().put("k", "v"));
      etcd.compact();
      assertThat(etcd.leader()).isNotSameAs(first);
      assertThat(etcd.clock().elapsed()).isEqualTo(before);
      first.restart();
      assertThat(value(first.client(), "k")).isEqualTo("v");
      assertThat(etcd.clock().elapsed().minus(before)).isLessThan(SECOND);
    }
  }

  @Test
  void aSlowDiskDelaysAWriteByTheClock() {
    try (Kvorum etcd = start(1)) {
      etcd.leader().slowDisk(Duration.ofMillis(300));
      CompletableFuture<PutResult> put = etcd.client().keys().submit(Put.of("k", "v"));
      etcd.clock().advance(Duration.ofMillis(299));
      assertThat(put).isNotDone();
      etcd.clock().advance(Duration.ofMillis(1));
      assertThat(put).isCompleted();
    }
  }

  @Test
  void aRequestTimesOutByTheClock() {
    try (Kvorum etcd = start(1)) {
      etcd.leader().pause();
      CompletableFuture<PutResult> put = etcd.client().keys().submit(Put.of("k", "v"));
      etcd.clock().advance(SECOND.multipliedBy(14));
      assertThat(put).isNotDone();
      etcd.clock().advance(SECOND);
      assertThat(put).isCompletedExceptionally();
    }
  }

  @Test
  void aRequestThatWaitsForAClockThatStandsStillSaysSo() {
    try (Kvorum etcd = start(3)) {
      etcd.leader().kill();
      assertThatThrownBy(() -> etcd.client().keys().get("k"))
          .isInstanceOf(RequestException.class)
          .hasMessageContaining("advance the clock");
    }
  }

  @Test
  void aListenerThatRestartsAFailedMemberHasFinishedWhenTheClockReturns() {
    CompletableFuture<Kvorum> started = new CompletableFuture<>();
    CompletableFuture<Duration> restartedAt = new CompletableFuture<>();
    Kvorum.Builder builder =
        Kvorum.builder()
            .manualClock()
            .onFailure(
                failure -> {
                  EmbeddedMember member = started.join().members().getFirst();
                  member.repairDisk();
                  member.restart();
                  restartedAt.complete(started.join().clock().elapsed());
                });
    try (Kvorum etcd = builder.start()) {
      started.complete(etcd);
      etcd.client().keys().put("k", "v");
      etcd.leader().fillDisk(); // the next commit of the backend fails
      etcd.clock().advance(SECOND);
      assertThat(restartedAt).isCompletedWithValueMatching(elapsed -> elapsed.compareTo(SECOND) < 0);
      assertThat(value(etcd.client(), "k")).isEqualTo("v");
    }
  }

  @Test
  void theClockWaitsForAClientTaskThatHasBeenInterrupted() {
    try (Kvorum etcd = start(1)) {
      Scheduler scheduler = etcd.client().scheduler();
      for (int round = 0; round < 1_000; round++) {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        CompletableFuture<Duration> interruptedAt = new CompletableFuture<>();
        scheduler.run(
            () -> {
              thread.complete(Thread.currentThread());
              try {
                scheduler.pause(Long.MAX_VALUE, new CompletableFuture<>());
              } catch (InterruptedException e) {
                interruptedAt.complete(etcd.clock().elapsed());
              }
            });
        Duration due = etcd.clock().elapsed().plusNanos(1);
        scheduler.after(1, () -> thread.join().interrupt());

        etcd.clock().advance(Duration.ofMillis(1));

        assertThat(interruptedAt).isCompletedWithValue(due);
      }
    }
  }

  @Test
  void anInterruptEndsALongAdvance() {
    try (Kvorum etcd = start(1)) {
      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> etcd.clock().advance(Duration.ofDays(3_650)))
          .isInstanceOf(KvorumException.class)
          .hasCauseInstanceOf(InterruptedException.class);
      assertThat(Thread.interrupted()).isTrue();
      assertThat(etcd.leader().isLeader()).isTrue();
    }
  }

  @Test
  void theClockMovesOnlyForwardAndNeverWhereSocketsWait() {
    try (Kvorum manual = start(1); Kvorum real = Kvorum.start()) {
      assertThatIllegalArgumentException().isThrownBy(() -> manual.clock().advance(SECOND.negated()));
      assertThatIllegalStateException().isThrownBy(manual::listen).withMessageContaining("sockets");
      assertThatIllegalStateException().isThrownBy(real::clock).withMessageContaining("manualClock()");
    }
  }
}
