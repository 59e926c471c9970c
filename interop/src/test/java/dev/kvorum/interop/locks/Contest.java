package dev.kvorum.interop.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Condition;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Lease;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.client.Watch;
import dev.kvorum.client.WatchRequest;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/// One lock or election with a holder, and a successor that waits for it.
///
/// @param etcd the client of the holder
record Contest(Etcd etcd, String name, Holder holder, Future<Holder> successor) {
  static final Duration TIMEOUT = Duration.ofSeconds(60);
  /// Such a lease is not renewed during a test, so no renewal can be what reports a loss.
  static final Duration LONG_TTL = Duration.ofHours(1);

  /// Returns when the holder holds and the successor's key is in the queue.
  static Contest begin(Etcd etcd, Etcd successorsClient, Holder.Kind kind, String name, Duration ttl)
      throws InterruptedException {
    Holder holder = Holder.acquire(etcd, kind, name, etcd.leases().keep(ttl));
    Lease lease = successorsClient.leases().keep(LONG_TTL);
    try (Watch queue = etcd.watch(WatchRequest.prefix(name + "/"))) {
      FutureTask<Holder> successor = new FutureTask<>(() -> Holder.acquire(successorsClient, kind, name, lease));
      Thread.ofPlatform().daemon().start(successor);
      assertThat(queue.next(TIMEOUT)).as("%s: the successor's key", name).isNotNull();
      return new Contest(etcd, name, holder, successor);
    }
  }

  /// Tries a guarded write. @return whether the guard held
  boolean writes(Condition guard) {
    return etcd.keys().repeating().run(Txn.when(guard).then(Put.of("data/" + name, "value"))).succeeded();
  }

  void assertHeld() {
    assertThat(holder.isHeld().getAsBoolean()).as("%s is held", name).isTrue();
    assertThat(writes(holder.guard().get())).as("%s: the holder writes", name).isTrue();
    assertThat(successor).as("%s: the successor waits", name).isNotDone();
  }

  void assertTold() {
    assertThat(holder.lost()).as("%s: the holder is told", name).succeedsWithin(TIMEOUT);
    assertThat(holder.isHeld().getAsBoolean()).as("%s is held", name).isFalse();
  }

  Holder awaitSuccessor() throws Exception {
    return successor.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  /// The successor holds, and the old holder knows that and cannot write.
  void assertPassedOn() throws Exception {
    assertTold();
    Holder next = awaitSuccessor();
    assertCannotWrite(holder);
    assertThat(writes(next.guard().get())).as("%s: the successor writes", name).isTrue();
    next.release().run();
    assertThat(next.lost()).isDone();
  }

  void assertCannotWrite(Holder former) {
    assertThat(writes(former.guard().get())).as("%s: a write after the loss", name).isFalse();
    assertThat(writes(former.firstGuard())).as("%s: a write with a guard from before the loss", name).isFalse();
  }

  void deleteKey(Etcd operator) {
    operator.keys().repeating().delete(KeyRange.of(holder.key()));
  }
}
