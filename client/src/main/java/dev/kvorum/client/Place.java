package dev.kvorum.client;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.Get.Order;
import dev.kvorum.client.Get.Window;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A place in the queue for what only one may have at a time: a lock, or the lead. The queue is made of keys below its
/// name, one for each lease, and who has the oldest has his turn. The keys are those of etcd's Go package
/// `concurrency`, so that its users and ours exclude each other.
///
/// Whether a question without an answer was done is settled by the key itself: it is written only where there is none,
/// and changed or deleted only as the one that it was.
///
/// One thing that cannot settle: a question to join that a member sleeps over, and passes on when the place has long
/// been left. Its key would be nobody's, and block the queue for as long as the lease lives. So whoever has lost the
/// answer to such a question looks for that key after he has left, again and again, but ever more seldom.
final class Place {
  /// How long a loss of the lease may go unnoticed by one who waits, and so believes nothing.
  private static final Duration GLANCE = Duration.ofSeconds(1);
  private static final Duration FIRST_LOOK_BACK = Duration.ofSeconds(10);

  private final Keys keys;
  private final Watches watches;
  private final Lease lease;
  private final String name;
  private final Bytes key;
  /// At which the key came to be; 0 while that is not known.
  private volatile long revision;
  private volatile CompletableFuture<Void> doubt;
  private volatile boolean isLeft;
  private volatile boolean isLeaving;
  /// At which this place was last seen to write its value.
  private long writtenRevision;
  private boolean mayReappear;
  private boolean isGone;

  private Place(Keys keys, Watches watches, Lease lease, String name) {
    this.keys = keys.repeating();
    this.watches = watches;
    this.lease = lease;
    this.name = name;
    this.key = Bytes.of(name + "/" + Long.toHexString(lease.id()));
    this.doubt = lease.doubt();
  }

  /// Joins the queue and waits until all who came before are gone.
  ///
  /// @return null when that was not within `patience`; then, as after any failure, the place is given up
  /// @throws LeaseLostException when the lease has ended
  /// @throws IllegalStateException when the lease has a place in this queue already
  static @Nullable Place await(
      Keys keys, Watches watches, Lease lease, String name, Bytes value, Duration patience)
      throws InterruptedException {
    Place place = new Place(keys, watches, lease, name);
    Place before = lease.enter(name, place);
    boolean isMine = false;
    try {
      if (before != null) {
        before.leave();
      }
      place.join(value);
      isMine = place.awaitTurn(patience);
      return isMine ? place : null;
    } finally {
      if (!isMine) {
        place.isLeft = true;
        CompletableFuture.runAsync(place::leave);
      }
    }
  }

  private void join(Bytes value) {
    try {
      TxnResult joined =
          ask(
              Txn.when(Condition.absent(key))
                  .then(new Put(key, value, lease.id(), false))
                  .otherwise(Get.of(KeyRange.of(key))));
      if (joined.succeeded()) {
        revision = joined.revision();
        writtenRevision = revision;
        return;
      }
      // by a question whose answer was lost, or by an earlier process with this lease
      KeyValue found = joined.got(0).first().orElseThrow();
      revision = found.createRevision();
      writtenRevision = found.modRevision();
      if (!found.value().equals(value)) {
        write(value);
      }
    } catch (NotDoneException e) {
      throw e.error() == EtcdError.LEASE_NOT_FOUND ? new LeaseLostException(lease.id()) : e;
    }
  }

  private TxnResult ask(Txn join) {
    try {
      return keys.onlyOnce().within(keys.patience().dividedBy(4)).run(join);
    } catch (RequestException e) {
      mayReappear = e instanceof UnknownOutcomeException;
      return keys.run(join);
    }
  }

  private boolean awaitTurn(Duration patience) throws InterruptedException {
    long deadlineNanos = System.nanoTime() + TimeUnit.NANOSECONDS.convert(patience);
    while (true) {
      doubt = lease.doubt(); // from before the question: a later doubt is about this turn
      TxnResult view =
          keys.run(
              Txn.of(
                  Get.prefix(name + "/")
                      .within(new Window(0, 0, 0, revision - 1))
                      .orderedBy(Order.CREATE_REVISION)
                      .descending()
                      .limit(1),
                  Get.of(KeyRange.of(key))));
      if (view.got(1).first().map(KeyValue::createRevision).orElse(0L) != revision) {
        throw new LeaseLostException(lease.id());
      }
      if (view.got(0).keyValues().isEmpty()) {
        return true;
      }
      Bytes before = view.got(0).keyValues().get(0).key();
      if (!awaitEnd(before, view.revision() + 1, deadlineNanos)) {
        return false;
      }
    }
  }

  /// Waits until the key is deleted. Only the one before: else all would ask at once when the first one leaves.
  private boolean awaitEnd(Bytes before, long fromRevision, long deadlineNanos) throws InterruptedException {
    if (deadlineNanos - System.nanoTime() <= 0) {
      return false;
    }
    WatchRequest end = WatchRequest.of(KeyRange.of(before)).onlyDeletes().fromRevision(fromRevision);
    try (Watch watch = watches.open(end, keys.patience())) {
      while (true) {
        long leftNanos = deadlineNanos - System.nanoTime();
        if (leftNanos <= 0) {
          return false;
        }
        if (watch.next(Duration.ofNanos(Math.min(leftNanos, GLANCE.toNanos()))) != null) {
          return true;
        }
        if (lease.hold() == Lease.Hold.LOST) {
          throw new LeaseLostException(lease.id());
        }
      }
    } catch (CompactedException e) {
      return true; // it may be gone since: the next look at the queue says so
    }
  }

  /// Writes another value, over the one before and no later one.
  ///
  /// @throws LeaseLostException when the place is lost
  synchronized void write(Bytes value) {
    boolean isWritten = false;
    while (!isWritten) {
      Condition isLast =
          new Condition(KeyRange.of(key), Condition.Subject.MOD_REVISION, Condition.Relation.EQUAL, writtenRevision);
      TxnResult answer =
          keys.run(
              Txn.when(isMine(), isLast)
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

  /// Leaves the queue, unless that is done.
  ///
  /// @throws RequestException when the cluster does not answer; it is tried again for as long as the lease lives
  synchronized void leave() {
    isLeft = true;
    if (isGone) {
      return;
    }
    isLeaving = true;
    try {
      delete();
    } catch (RequestException e) {
      if (e.code() != GrpcCode.PERMISSION_DENIED) {
        lease.later(GLANCE, this::sweep);
      }
      throw e;
    } finally {
      isLeaving = false;
    }
    isGone = true;
    lease.leave(name, this);
    if (mayReappear) {
      lease.later(FIRST_LOOK_BACK, () -> lookBack(FIRST_LOOK_BACK));
    }
  }

  private void delete() {
    if (revision == 0) {
      revision = keys.run(Get.of(KeyRange.of(key))).first().map(KeyValue::createRevision).orElse(0L);
    }
    if (revision != 0) {
      keys.run(Txn.when(isMine()).then(Delete.of(KeyRange.of(key))));
    }
  }

  private void lookBack(Duration after) {
    Duration next = after.multipliedBy(2);
    lease.later(next, () -> lookBack(next));
    sweep();
  }

  /// Removes the lease's key from the queue, unless somebody wants it by now.
  private void sweep() {
    Place nobodys = new Place(keys, watches, lease, name);
    nobodys.isLeft = true;
    Place left = lease.placeToLeave(name, nobodys);
    if (left != null && !left.isLeaving) {
      try {
        left.leave();
      } catch (RequestException e) {
        // next time
      }
    }
  }

  boolean isLeft() {
    return isLeft;
  }

  /// Holds as long as the place does.
  Condition isMine() {
    return Condition.createdAt(key, revision);
  }

  Bytes key() {
    return key;
  }

  long revision() {
    return revision;
  }

  boolean isSure() {
    return !isLeft && !doubt.isDone() && lease.hold() == Lease.Hold.SURE;
  }

  CompletableFuture<Void> doubt() {
    return doubt.copy();
  }
}
