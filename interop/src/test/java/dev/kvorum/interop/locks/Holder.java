package dev.kvorum.interop.locks;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Condition;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Leadership;
import dev.kvorum.client.Lease;
import dev.kvorum.client.Lock;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// A [Lock] or a [Leadership].
///
/// @param firstGuard the condition as the holder obtained it at the start
/// @param guard gives the condition as the holder obtains it now
record Holder(
    Lease lease, Bytes key, Condition firstGuard, Supplier<Condition> guard, BooleanSupplier isHeld,
    CompletableFuture<Void> lost, Runnable release) {
  /// What is held.
  enum Kind {
    LOCK,
    ELECTION
  }

  static Holder acquire(Etcd etcd, Kind kind, String name, Lease lease) throws InterruptedException {
    if (kind == Kind.LOCK) {
      Lock lock = etcd.lock(name, lease);
      return new Holder(lease, lock.key(), lock.isMine(), lock::isMine, lock::isHeld, lock.lost(), lock::close);
    }
    Leadership lead = etcd.election(name).campaign(lease, "value");
    return new Holder(lease, lead.key(), lead.isMine(), lead::isMine, lead::isHeld, lead.lost(), lead::close);
  }
}
