package dev.kvorum.client;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The key of one lease in a [LockQueue], from its creation to its deletion.
///
/// Requests with an unknown outcome are safe to retry: the key is created only if it is absent, and changed or deleted
/// only if it is still the same key.
///
/// One case remains: a stalled member can forward a join request long after the place was left. That orphaned key would
/// block the queue until the lease ends. So after a lost response to a join, the client keeps checking for the key
/// after leaving, at growing intervals.
final class Place {
  private static final Duration RELEASE_RETRY = Duration.ofSeconds(1);
  private static final Duration FIRST_LOOK_BACK = Duration.ofSeconds(10);

  private final Keys keys;
  private final Watches watches;
  private final Lease lease;
  private final LockQueue queue;
  private final Bytes key;
  /// The key's create revision; 0 while it is unknown.
  private volatile long revision;
  /// Null until the place is a holder's.
  private volatile @Nullable Ownership ownership;
  private volatile boolean isLeft;
  private volatile boolean isLeaving;
  /// At which this place was last seen to write its value.
  private long writtenRevision;
  private boolean mayReappear;
  private boolean isGone;

  private Place(Keys keys, Watches watches, Lease lease, LockQueue queue) {
    this.keys = keys.repeating();
    this.watches = watches;
    this.lease = lease;
    this.queue = queue;
    this.key = queue.keyOf(lease.id());
  }

  /// Joins the queue and waits until the place is a holder's.
  ///
  /// @return null when that was not within `patience`; then, as after any failure, the place is given up
  /// @throws LeaseLostException when the lease has ended
  /// @throws ForeignKeyException when a key that is no entry of the queue blocks it
  /// @throws IllegalStateException when the lease has a place in this queue already
  static @Nullable Place await(Keys keys, Watches watches, Lease lease, LockRequest request, Duration patience)
      throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    LockQueue queue = request.queue();
    Place place = new Place(keys, watches, lease, queue);
    Place before = lease.enter(keys.namespace().qualify(queue.directory()), place);
    try {
      if (before != null) {
        before.release();
      }
      place.join(request.value());
      place.ownership = new QueueWait(place.keys, watches, lease, queue, place.revision, patience).await();
      return place.ownership == null ? null : place;
    } catch (RequestException e) {
      Requests.throwIfInterrupted(e);
      throw e;
    } finally {
      if (place.ownership == null) {
        place.isLeft = true;
        keys.scheduler().run(place::releaseInBackground);
      }
    }
  }

  private void join(Bytes value) {
    Put put = new Put(key, value, lease.id(), false);
    Txn join = Txn.when(Condition.absent(key)).then(put).otherwise(Get.of(KeyRange.of(key)));
    try {
      TxnResult joined = ask(join);
      long foundRevision = joined.succeeded() ? 0 : joined.got(0).first().orElseThrow().createRevision();
      if (foundRevision != 0 && foundRevision <= lease.releasedRevision()) {
        // A restore may have brought back a key that was released. Taking that key would pass the present holder.
        keys.run(Txn.when(Condition.createdAt(key, foundRevision)).then(Delete.of(KeyRange.of(key))));
        joined = ask(join);
      }
      if (joined.succeeded()) {
        revision = joined.revision();
        writtenRevision = revision;
        return;
      }
      // created by a request whose response was lost, or by an earlier process with this lease
      KeyValue found = joined.got(0).first().orElseThrow();
      revision = found.createRevision();
      writtenRevision = found.modRevision();
      if (!found.value().equals(value)) {
        write(value);
      }
    } catch (RequestException e) {
      if (e.error() != EtcdError.LEASE_NOT_FOUND) {
        throw e;
      }
      throw new LeaseLostException(lease.id());
    }
  }

  private TxnResult ask(Txn join) {
    // Duration.dividedBy would initialize BigDecimal, which takes a new JVM 25 ms
    Duration quarter = Duration.ofNanos(TimeUnit.NANOSECONDS.convert(keys.patience()) / 4);
    try {
      return keys.onlyOnce().within(quarter).run(join);
    } catch (RequestException e) {
      mayReappear = true; // by this attempt or by one of the next
      return keys.run(join);
    }
  }

  /// Writes another value as the holder.
  ///
  /// @throws LeaseLostException when the place is lost
  void proclaim(Bytes value) {
    if (!isHeld()) {
      throw new LeaseLostException(lease.id());
    }
    write(value);
  }

  /// Writes another value, over the one before and no later one.
  ///
  /// @throws LeaseLostException when the place is lost
  private synchronized void write(Bytes value) {
    boolean isWritten = false;
    while (!isWritten) {
      Condition isLast =
          new Condition(KeyRange.of(key), Condition.Subject.MOD_REVISION, Condition.Relation.EQUAL, writtenRevision);
      TxnResult answer =
          keys.run(
              Txn.when(keyExists(), isLast)
                  .then(new Put(key, value, lease.id(), false))
                  .otherwise(Get.of(KeyRange.of(key))));
      if (answer.succeeded()) {
        writtenRevision = answer.revision();
        return;
      }
      KeyValue found =
          answer
              .got(0)
              .first()
              .filter(now -> now.createRevision() == revision)
              .orElseThrow(() -> new LeaseLostException(lease.id()));
      writtenRevision = found.modRevision();
      isWritten = found.value().equals(value); // by a try whose answer was lost
    }
  }

  /// Reports the loss to the holder, and then leaves the queue.
  ///
  /// @throws RequestException as [#release]
  void close() {
    Requests.despitePendingInterrupt(
        () -> {
          ownership().end();
          release();
        });
  }

  private void releaseInBackground() {
    try {
      release();
    } catch (RequestException e) {
      // release() has scheduled the next attempt
    }
  }

  /// Leaves the queue, unless that is done.
  ///
  /// @throws RequestException when the cluster does not answer; it is tried again for as long as the lease lives
  private synchronized void release() {
    isLeft = true;
    if (isGone) {
      return;
    }
    isLeaving = true;
    try {
      delete();
    } catch (RequestException e) {
      if (e.code() != GrpcCode.PERMISSION_DENIED) {
        lease.later(RELEASE_RETRY, this::sweep);
      }
      throw e;
    } finally {
      isLeaving = false;
    }
    isGone = true;
    lease.leave(keys.namespace().qualify(queue.directory()), this);
    if (mayReappear) {
      lease.later(FIRST_LOOK_BACK, () -> lookBack(FIRST_LOOK_BACK));
    }
  }

  private void delete() {
    if (revision == 0) {
      revision = keys.run(Get.of(KeyRange.of(key))).first().map(KeyValue::createRevision).orElse(0L);
    }
    if (revision != 0) {
      keys.run(Txn.when(keyExists()).then(Delete.of(KeyRange.of(key))));
    }
  }

  private void lookBack(Duration after) {
    Duration next = after.multipliedBy(2);
    lease.later(next, () -> lookBack(next));
    sweep();
  }

  /// Removes the lease's key from the queue, unless it is in use again.
  private void sweep() {
    Place nobodys = new Place(keys, watches, lease, queue);
    nobodys.isLeft = true;
    Place left = lease.placeToLeave(keys.namespace().qualify(queue.directory()), nobodys);
    if (left != null && !left.isLeaving) {
      left.releaseInBackground();
    }
  }

  boolean isLeft() {
    return isLeft;
  }

  private Condition keyExists() {
    return Condition.createdAt(key, revision);
  }

  /// Holds as long as the key exists. After a loss, the key may remain or return, so the condition is then one that no
  /// key meets.
  Condition isMine() {
    return isHeld() ? keyExists() : Condition.createdAt(key, -1);
  }

  Bytes key() {
    return key;
  }

  long revision() {
    return revision;
  }

  boolean isHeld() {
    return ownership().isHeld();
  }

  CompletableFuture<Void> lost() {
    return ownership().lost();
  }

  private Ownership ownership() {
    return Objects.requireNonNull(ownership);
  }
}
