package dev.kvorum.spring;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Get;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Keys;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Txn;
import dev.kvorum.recipes.HeldLock;
import dev.kvorum.recipes.Mutex;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.CannotAcquireLockException;

/// A reentrant lock in etcd that belongs to a thread. The threads of one registry always exclude each other. Another
/// process can get the lock while the owner still runs, if the owner's lease has ended. So guard writes with [#held()].
///
/// After such a loss, the last [#unlock()] and each attempt to reenter throw a [ConcurrentModificationException]. The
/// methods that acquire wait through outages. They throw a [CannotAcquireLockException] if a permission is missing,
/// if the client is closed, or if `tryLock` has not reached etcd in its time.
public final class EtcdLock implements Lock {
  private static final long NO_LIMIT = Long.MAX_VALUE;
  private static final Duration LOSS_CHECK_TIMEOUT = Duration.ofSeconds(2);

  private final Etcd etcd;
  private final String name;
  private final Mutex mutex;
  private final LocalLocks localLocks;

  EtcdLock(Etcd etcd, String name, Duration ttl, LocalLocks localLocks) {
    this.etcd = etcd;
    this.name = name;
    this.mutex = new Mutex(etcd, name, ttl);
    this.localLocks = localLocks;
  }

  /// The current thread's acquisition, with the fencing token, the guard for writes and the notification of a loss.
  /// Do not close the result: call [#unlock()].
  ///
  /// @throws IllegalMonitorStateException if the current thread is not the owner
  public HeldLock held() {
    return Objects.requireNonNull(localLocks.ofCurrentThread(name).held);
  }

  @Override
  public void lock() {
    acquireUninterruptibly(NO_LIMIT);
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    acquire(NO_LIMIT);
  }

  /// Does not wait for another owner, but waits for etcd's responses.
  @Override
  public boolean tryLock() {
    return acquireUninterruptibly(0);
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    return acquire(Math.max(0, unit.toNanos(time)));
  }

  /// @throws IllegalMonitorStateException if the current thread is not the owner
  /// @throws ConcurrentModificationException if the lock was lost. The thread is then no longer the owner.
  @Override
  public void unlock() {
    LocalLocks.Entry local = localLocks.ofCurrentThread(name);
    boolean wasInterrupted = Thread.interrupted();
    try {
      if (local.lock.getHoldCount() == 1) {
        try (HeldLock held = held()) {
          if (!isStillHeld(held)) {
            throw loss();
          }
        }
      }
    } finally {
      local.lock.unlock();
      localLocks.release(name);
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// @throws UnsupportedOperationException always
  @Override
  public java.util.concurrent.locks.Condition newCondition() {
    throw new UnsupportedOperationException("a lock in etcd has no conditions");
  }

  @Override
  public String toString() {
    return "EtcdLock[" + name + "]";
  }

  /// Present while a thread of this process holds the lock or waits for it.
  Optional<LocalLocks.Entry> inUse() {
    return localLocks.find(name);
  }

  private boolean acquireUninterruptibly(long timeoutNanos) {
    boolean wasInterrupted = false;
    try {
      while (true) {
        try {
          return acquire(timeoutNanos);
        } catch (InterruptedException e) {
          wasInterrupted = true;
        }
      }
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private boolean acquire(long timeoutNanos) throws InterruptedException {
    long startNanos = System.nanoTime();
    LocalLocks.Entry local = localLocks.retain(name);
    boolean hasLocalLock = false;
    boolean isAcquired = false;
    try {
      hasLocalLock = local.lock.tryLock(timeoutNanos, TimeUnit.NANOSECONDS);
      if (!hasLocalLock) {
        return false;
      }
      if (local.lock.getHoldCount() == 1) {
        local.held = acquireInEtcd(timeoutNanos, System.nanoTime() - startNanos);
        local.holder = local.held == null ? null : Thread.currentThread();
      } else if (!held().isHeld()) {
        // LockRegistryLeaderInitiator reenters as its heartbeat. It unlocks after an exception, but not after false.
        throw loss();
      }
      isAcquired = local.held != null;
      return isAcquired;
    } finally {
      if (!isAcquired) {
        if (hasLocalLock) {
          local.lock.unlock();
        }
        localLocks.release(name);
      }
    }
  }

  private @Nullable HeldLock acquireInEtcd(long timeoutNanos, long elapsedNanos) throws InterruptedException {
    try {
      return timeoutNanos == NO_LIMIT
          ? mutex.acquire()
          : mutex.tryAcquire(Duration.ofNanos(Math.max(0, timeoutNanos - elapsedNanos))).orElse(null);
    } catch (RuntimeException e) {
      throw new CannotAcquireLockException("cannot acquire the lock " + name + ": " + e.getMessage(), e);
    }
  }

  /// Asks etcd, because the notification of a revoked lease may not have arrived yet.
  private boolean isStillHeld(HeldLock held) {
    if (!held.isHeld()) {
      return false;
    }
    try {
      Keys keys = etcd.withTimeout(LOSS_CHECK_TIMEOUT).keys();
      return keys.run(Txn.when(held.guard()).then(Get.of(KeyRange.of(held.key())))).succeeded();
    } catch (RequestException e) {
      return true; // the lease had not expired when the owner finished
    }
  }

  private ConcurrentModificationException loss() {
    return new ConcurrentModificationException("the lock " + name + " was lost, so another process may have held it");
  }
}
