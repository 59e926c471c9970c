package dev.kvorum.recipes;

import dev.kvorum.client.Condition;
import dev.kvorum.client.Delete;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Get;
import dev.kvorum.client.GetResult;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Lease;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.client.WatchRequest;
import dev.kvorum.client.rpc.Deadline;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/// Makes processes wait while a key exists. [#await] returns only if the barrier was open at some moment of the call,
/// and a waiter misses no release, even if the barrier is held again at once. It does not guarantee that the barrier is
/// still open when `await` returns, and it does not count the waiters.
///
/// It works together with `Barrier` of Go's `experimental/recipes`.
public final class Barrier {
  private final Etcd etcd;
  private final String key;

  public Barrier(Etcd etcd, String key) {
    this.etcd = Objects.requireNonNull(etcd, "etcd");
    this.key = Names.require(key, "the key of the barrier");
  }

  /// Closes the barrier until any process calls [#release].
  ///
  /// @return false if it was held already
  /// @throws dev.kvorum.client.UnknownOutcomeException if the response was lost
  public boolean hold() {
    return hold(Put.of(key, ""));
  }

  /// Like [#hold()], but the barrier also opens when `lease` ends.
  public boolean hold(Lease lease) {
    return hold(Put.of(key, "").lease(lease));
  }

  private boolean hold(Put put) {
    return etcd.keys().run(Txn.when(Condition.absent(key)).then(put)).succeeded();
  }

  /// Opens the barrier, if it is held. A request that arrives late does not end a later hold.
  public void release() {
    Optional<KeyValue> held = etcd.keys().get(key);
    if (held.isPresent()) {
      Condition isSameHold = Condition.createdAt(held.get().key(), held.get().createRevision());
      etcd.keys().repeating().run(Txn.when(isSameHold).then(Delete.of(key)));
    }
  }

  /// Waits until the barrier is open, also through outages.
  ///
  /// @throws dev.kvorum.client.RequestException if the cluster refuses, for example for missing rights
  /// @throws IllegalStateException if the client is closed, also during the wait
  public void await() throws InterruptedException {
    await(Retry.FOREVER);
  }

  /// Like [#await()], but gives up after `timeout`. In an outage, it can take some seconds longer, and then throw.
  ///
  /// @return false if the time is over
  public boolean await(Duration timeout) throws InterruptedException {
    return Retry.until(timeout, etcd, new RecipeLog("barrier", key), new Wait()).isPresent();
  }

  private final class Wait implements Retry.Attempt<Boolean> {
    /// When the hold began that this waiter has seen last.
    private long heldRevision = Long.MAX_VALUE;

    @Override
    public Optional<Boolean> run(Etcd limited, Deadline deadline) throws InterruptedException {
      GetResult read = limited.keys().run(Get.of(key));
      KeyValue held = read.first().orElse(null);
      if (held == null || held.createRevision() > heldRevision) {
        return Optional.of(true);
      }
      heldRevision = held.createRevision();
      WatchRequest release = WatchRequest.of(key).onlyDeletes().fromRevision(read.revision() + 1);
      return ChangeWait.await(limited, deadline, release) ? Optional.of(true) : Optional.empty();
    }
  }
}
