package dev.kvorum.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.Condition;
import dev.kvorum.client.Election;
import dev.kvorum.client.ForeignKeyException;
import dev.kvorum.client.Get;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Leadership;
import dev.kvorum.client.Lease;
import dev.kvorum.client.NotDoneException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocksTest extends RecipeFixture {
  private final Mutex mutex = new Mutex(etcd, "lock");

  @Test
  void threadsOfOneProcessQueueLikeOthers() throws Exception {
    HeldLock held = mutex.acquire();
    Queue<Future<HeldLock>> waiters = new ArrayDeque<>();
    for (Mutex next : List.of(mutex, new Mutex(cluster.newClient(), "lock"), mutex)) {
      waiters.add(start(next::acquire));
    }
    while (!waiters.isEmpty()) {
      assertThat(waiters).noneMatch(Future::isDone);
      long token = held.fencingToken();
      held.close();
      settle();
      held = waiters.remove().resultNow();
      assertThat(held.fencingToken()).isGreaterThan(token);
    }
    held.close();
    assertThat(leases()).isEmpty();
  }

  @Test
  void aRevokedHolderIsToldAndARevokedWaiterQueuesAgain() throws Exception {
    HeldLock held = mutex.acquire();
    Condition guard = held.guard();
    Future<HeldLock> waiter = start(mutex::acquire);
    long waiterLease = keys.run(Get.prefix("lock/").orderedBy(Get.Order.CREATE_REVISION)).keyValues().get(1).lease();
    assertThat(holds(guard)).isTrue();

    etcd.leases().revoke(waiterLease);
    revokeAllLeases();
    advance(1);

    assertThat(held.lost()).isDone();
    assertThat(holds(guard)).isFalse();
    assertThat(holds(waiter.resultNow().guard())).isTrue();
  }

  @Test
  void aLockThatWasLostInAnOutageBlocksNoWaiter() throws Exception {
    HeldLock held = mutex.acquire();
    member.kill();
    Future<HeldLock> waiter = start(mutex::acquire);
    advance(60);
    assertThat(held.isHeld()).isFalse();
    member.restart();
    advance(15);
    assertThat(waiter.resultNow().isHeld()).isTrue();
  }

  @Test
  void aLockThatWasLostInAnOutageIsNotPassedOnBeforeItsHolderClosesIt() throws Exception {
    HeldLock held = mutex.acquire();
    member.kill();
    advance(10);
    assertThat(held.isHeld()).isFalse();
    member.restart();
    Future<HeldLock> waiter = start(mutex::acquire);
    advance(5);
    assertThat(waiter).isNotDone();
    held.close();
    settle();
    assertThat(waiter.resultNow().isHeld()).isTrue();
  }

  @Test
  void aWaiterThatGivesUpLeavesNothing() throws Exception {
    mutex.acquire();
    assertThat(mutex.tryAcquire(Duration.ZERO)).isEmpty();
    Future<Optional<HeldLock>> waiter = start(() -> mutex.tryAcquire(Duration.ofSeconds(90)));
    advance(89);
    assertThat(waiter).isNotDone();
    advance(1);
    assertThat(waiter.resultNow()).isEmpty();
    assertThat(leases()).hasSize(1);
  }

  @Test
  void anInterruptedWaiterLeavesNothing() throws Exception {
    mutex.acquire();
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    Future<HeldLock> waiter =
        start(
            () -> {
              thread.complete(Thread.currentThread());
              return mutex.acquire();
            });
    thread.get().interrupt();
    assertThatThrownBy(waiter::get).hasCauseInstanceOf(InterruptedException.class);
    assertThat(leases()).hasSize(1);
  }

  @Test
  void aPendingInterruptDoesNotPreventTheRelease() throws Exception {
    HeldLock held = mutex.acquire();
    Thread.currentThread().interrupt();
    held.close();
    assertThat(Thread.interrupted()).isTrue();
    assertThat(leases()).isEmpty();
  }

  @Test
  void anOutageIsNotReportedAsABusyLock() {
    member.kill();
    Future<Optional<HeldLock>> attempt = start(() -> mutex.tryAcquire(Duration.ZERO));
    advance(2);
    assertThat(attempt.exceptionNow()).isInstanceOf(NotDoneException.class);
  }

  @Test
  void aForeignKeyIsNamedAndKept() {
    keys.put("lock/notes", "data");
    List<DistributedLock> locks =
        List.of(mutex, new CountingSemaphore(etcd, "lock", 3), new ReadWriteMutex(etcd, "lock").writeLock());
    for (DistributedLock lock : locks) {
      assertThatThrownBy(lock::acquire).isInstanceOf(ForeignKeyException.class).hasMessageContaining("lock/notes");
    }
    assertThat(keys.get(KeyRange.all()).keyValues()).extracting(KeyValue::text).containsExactly("data");
  }

  @Test
  void readersShareAndDoNotPassAWaitingWriter() throws Exception {
    ReadWriteMutex lock = new ReadWriteMutex(etcd, "lock");
    HeldLock first = lock.readLock().acquire();
    HeldLock second = lock.readLock().acquire();
    Future<HeldLock> writer = start(lock.writeLock()::acquire);
    Future<HeldLock> reader = start(lock.readLock()::acquire);
    advance(20);
    assertThat(second.isHeld()).isTrue();
    second.close();
    settle();
    assertThat(writer).isNotDone();
    first.close();
    settle();
    assertThat(reader).isNotDone();
    writer.resultNow().close();
    settle();
    assertThat(reader.resultNow().isHeld()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void theReleaseOfAnyPermitAdmitsOneWaiter(int released) throws Exception {
    CountingSemaphore semaphore = new CountingSemaphore(etcd, "lock", 3);
    List<HeldLock> holders = new ArrayList<>(List.of(semaphore.acquire(), semaphore.acquire(), semaphore.acquire()));
    Queue<Future<HeldLock>> waiters = new ArrayDeque<>();
    IntStream.range(0, 5).forEach(i -> waiters.add(start(semaphore::acquire)));
    advance(6);
    while (!waiters.isEmpty()) {
      assertThat(waiters).noneMatch(Future::isDone);
      holders.remove(released).close();
      settle();
      holders.add(waiters.remove().resultNow());
      assertThat(holders).allMatch(HeldLock::isHeld);
    }
  }

  @Test
  void aCampaignWithdrawsAfterItsTimeLimit() throws Exception {
    HeldLock leader = mutex.acquire();
    Election election = etcd.election("lock");
    Lease lease = etcd.leases().keep(Duration.ofSeconds(10));
    Future<Optional<Leadership>> campaign = start(() -> election.tryCampaign(lease, "b", Duration.ofSeconds(30)));
    advance(30);
    assertThat(campaign.resultNow()).isEmpty();
    leader.close();
    assertThat(election.leader()).isEmpty();
    assertThat(election.tryCampaign(lease, "b", Duration.ZERO)).isPresent();
  }
}
