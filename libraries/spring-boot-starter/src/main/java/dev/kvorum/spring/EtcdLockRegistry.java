package dev.kvorum.spring;

import dev.kvorum.client.Etcd;
import java.time.Duration;
import java.util.UUID;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.Assert;

/// Spring Integration's [LockRegistry] on etcd. All registries with the same prefix share their locks, also across
/// processes. A lock can be lost while its owner runs: see [EtcdLock].
///
/// The registry uses memory only for locks that a thread holds or waits for, so nothing has to be expired or closed.
public final class EtcdLockRegistry implements LockRegistry<EtcdLock> {
  private final LocalLocks localLocks = new LocalLocks();
  private final Etcd etcd;
  private final String prefix;
  private final Duration ttl;

  /// @param prefix of the keys of all locks, such as `locks/`. Store no data there.
  /// @param ttl after which etcd releases the lock of a process that no longer renews its lease
  public EtcdLockRegistry(Etcd etcd, String prefix, Duration ttl) {
    Assert.hasLength(prefix, "the prefix of the locks must not be empty");
    Assert.isTrue(
        ttl.toSeconds() >= 1 && ttl.toDays() <= 365,
        () -> "the TTL of the locks must be between a second and a year, not " + ttl);
    this.etcd = etcd;
    this.prefix = prefix;
    this.ttl = ttl;
  }

  /// Returns the lock of a key, without a request to etcd. All results for one key are interchangeable.
  ///
  /// @param lockKey a string, a number, a UUID or an enum constant. The text of other objects can differ between
  ///     processes.
  @Override
  public EtcdLock obtain(Object lockKey) {
    Assert.isTrue(
        lockKey instanceof String || lockKey instanceof Number || lockKey instanceof UUID || lockKey instanceof Enum,
        () -> "a lock key must be a string, a number, a UUID or an enum constant: " + lockKey);
    String key = lockKey.toString();
    Assert.hasLength(key, "a lock key must not be empty");
    // The mutex "a" owns all keys under "a/", which would include those of the mutex "a/b".
    String name = prefix + key.replace("%", "%25").replace("/", "%2F");
    return new EtcdLock(etcd, name, ttl, localLocks);
  }

  int locksInUse() {
    return localLocks.size();
  }
}
