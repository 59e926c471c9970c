package dev.kvorum.spring;

import static dev.kvorum.spring.TestApplication.restrictTo;
import static dev.kvorum.spring.TestApplication.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Watch;
import dev.kvorum.junit.EtcdCluster;
import dev.kvorum.junit.EtcdTest;
import dev.kvorum.recipes.HeldLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.task.support.TaskExecutorAdapter;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;

@EtcdTest(flags = "--bcrypt-cost=4")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LockRegistryTest {
  private static final KeyRange LOCKS = KeyRange.prefix("locks/");

  private final Etcd etcd;
  private final EtcdLockRegistry locks;
  private final EtcdLockRegistry otherProcess;
  private int counter;

  LockRegistryTest(Etcd etcd) {
    this.etcd = etcd;
    locks = registry(etcd);
    otherProcess = registry(etcd);
  }

  @AfterEach
  void noEntryRemains() {
    assertThat(locks.locksInUse() + otherProcess.locksInUse()).isZero();
  }

  @Test
  void theBeanUsesThePrefixAndTheTtl(EtcdCluster cluster) throws Exception {
    try (var app = start(cluster, "etcd.locks.prefix=mine/", "etcd.locks.ttl=77s")) {
      Lock lock = app.bean(LockRegistry.class).obtain(7);
      lock.lock();
      long lease = etcd.keys().get(KeyRange.prefix("mine/7/")).keyValues().getFirst().lease();
      assertThat(etcd.leases().renew(lease)).hasSeconds(77);
      lock.unlock();
    }
  }

  @Test
  void closingTheContextDoesNotFreeTheLockOfARunningThread(EtcdCluster cluster) {
    HeldLock held;
    try (var app = TestApplication.start(cluster, "etcd.locks.ttl=10m")) {
      EtcdLock lock = app.bean(EtcdLockRegistry.class).obtain("a");
      lock.lock();
      held = lock.held();
    }
    held.lost().join();
    assertThat(locks.obtain("a").tryLock()).isFalse();
  }

  @Test
  void aLockIsReentrantAndBelongsToItsThread() throws Exception {
    EtcdLock lock = locks.obtain("a");
    lock.lock();
    long token = lock.held().fencingToken();
    assertThat(locks.obtain("a").tryLock()).isTrue();
    lock.unlock();
    assertThat(inThread(lock::tryLock).get()).isFalse();
    assertThatThrownBy(inThread(Executors.callable(lock::unlock))::get)
        .hasCauseInstanceOf(IllegalMonitorStateException.class);
    assertThat(otherProcess.obtain("a").tryLock()).isFalse();
    assertThat(otherProcess.obtain("a").tryLock(20, TimeUnit.MILLISECONDS)).isFalse();
    locks.obtain("a").unlock();
    assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    assertThat(otherProcess.executeLocked("a", () -> otherProcess.obtain("a").held().fencingToken()))
        .isGreaterThan(token);
  }

  @Test
  void threadsOfTwoRegistriesExcludeEachOther() throws Exception {
    List<Future<Integer>> increments = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      EtcdLockRegistry registry = i % 2 == 0 ? locks : otherProcess;
      increments.add(inThread(() -> registry.executeLocked("a", () -> incrementSlowly())));
    }
    for (Future<Integer> increment : increments) {
      increment.get();
    }
    assertThat(counter).isEqualTo(20);
  }

  @Test
  void keysWithSlashesAreIndependent() {
    List<EtcdLock> all = Stream.of("a/b", "a%2Fb", "a/", "a", "/").map(locks::obtain).toList();
    assertThat(all.stream().map(EtcdLock::tryLock)).containsOnly(true);
    assertThat(etcd.keys().get(LOCKS).keyValues()).hasSize(5);
    all.forEach(EtcdLock::unlock);
  }

  @Test
  void keysWithoutAStableTextAreRefused() {
    assertThatThrownBy(() -> locks.obtain(new Object())).hasMessageContaining("must be a string");
    assertThatThrownBy(() -> locks.obtain("")).hasMessageContaining("must not be empty");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anInterruptEndsOnlyAnInterruptibleWait(boolean isInterruptible) throws Exception {
    otherProcess.obtain("a").lock();
    EtcdLock lock = locks.obtain("a");
    FutureTask<Boolean> waiter =
        new FutureTask<>(
            () -> {
              if (isInterruptible) {
                lock.lockInterruptibly();
              } else {
                lock.lock();
              }
              lock.unlock();
              return Thread.interrupted();
            });
    try (Watch watch = etcd.watch(LOCKS)) {
      Thread thread = Thread.ofPlatform().start(waiter);
      watch.next();
      thread.interrupt();
    }
    if (isInterruptible) {
      assertThatThrownBy(waiter::get).hasCauseInstanceOf(InterruptedException.class);
      otherProcess.obtain("a").unlock();
    } else {
      otherProcess.obtain("a").unlock();
      assertThat(waiter.get()).isTrue();
    }
    assertThat(lock.tryLock(30, TimeUnit.SECONDS)).isTrue();
    lock.unlock();
  }

  @Test
  void unlockReportsALossAndTheLockCanBeTakenAgain() {
    EtcdLock lock = locks.obtain("a");
    lock.lock();
    revokeTheOwner();
    assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
    assertThat(lock.tryLock()).isTrue();
    lock.unlock();
  }

  @Test
  void springsLeaderInitiatorResignsAfterALossAndLeadsAgain() throws Exception {
    BlockingQueue<Object> events = new LinkedBlockingQueue<>();
    LockRegistryLeaderInitiator initiator = new LockRegistryLeaderInitiator(locks);
    try (ExecutorService executor = Executors.newSingleThreadExecutor()) {
      initiator.setTaskExecutor(new TaskExecutorAdapter(executor));
      initiator.setApplicationEventPublisher(events::add);
      initiator.setHeartBeatMillis(20);
      initiator.start();
      try {
        assertThat(events.take()).isInstanceOf(OnGrantedEvent.class);
        revokeTheOwner();
        assertThat(events.take()).isInstanceOf(OnRevokedEvent.class);
        assertThat(events.take()).isInstanceOf(OnGrantedEvent.class);
      } finally {
        initiator.stop();
      }
    }
    assertThat(etcd.keys().get(LOCKS).keyValues()).isEmpty();
  }

  @Test
  void closingTheClientEndsAWait(EtcdCluster cluster) throws Exception {
    locks.obtain("a").lock();
    Future<?> waiter;
    try (Etcd client = cluster.newClient();
        Watch watch = etcd.watch(LOCKS)) {
      waiter = inThread(Executors.callable(registry(client).obtain("a")::lock));
      watch.next();
    }
    assertThatThrownBy(waiter::get).hasCauseInstanceOf(CannotAcquireLockException.class);
    locks.obtain("a").unlock();
  }

  @Test
  void aMissingPermissionIsAnError(EtcdCluster cluster) {
    restrictTo(etcd, "other/");
    EtcdLockRegistry denied = registry(cluster.newClient("app", "s3cret"));
    assertThatThrownBy(denied.obtain("a")::lock).hasMessageContainingAll("locks/a", "permission denied");
    assertThat(denied.locksInUse()).isZero();
  }

  private int incrementSlowly() {
    int next = counter + 1;
    etcd.keys().put("work", "done");
    counter = next;
    return next;
  }

  private void revokeTheOwner() {
    etcd.leases().revoke(etcd.keys().get(LOCKS).keyValues().getFirst().lease());
  }

  private static EtcdLockRegistry registry(Etcd etcd) {
    return new EtcdLockRegistry(etcd, "locks/", Duration.ofMinutes(5));
  }

  private static <T> Future<T> inThread(Callable<T> task) {
    FutureTask<T> future = new FutureTask<>(task);
    Thread.startVirtualThread(future);
    return future;
  }
}
