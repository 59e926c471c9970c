package dev.kvorum.recipes;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Condition;
import dev.kvorum.client.Delete;
import dev.kvorum.client.Get;
import dev.kvorum.client.GetResult;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Keys;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.client.Operation;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.client.TxnResult;
import dev.kvorum.client.UnknownOutcomeException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// An item of a [WorkQueue] that this consumer has claimed. The claim lasts until [#ack] or [#close], unless its lease
/// is lost before. One thread may use it at a time.
public final class Delivery implements AutoCloseable {
  /// Stays in the claim until the lease is revoked, so that a repeated request finds out that the first one was done.
  private static final Bytes ACKNOWLEDGED = Bytes.of("acknowledged");

  private final Keys keys;
  private final KeyValue item;
  private final KeyValue claim;
  private final OwnedLease lease;
  private boolean isAcknowledged;
  /// The failure of an acknowledgement that may have been done.
  private @Nullable UnknownOutcomeException unanswered;

  Delivery(Keys keys, KeyValue item, KeyValue claim, OwnedLease lease) {
    this.keys = keys;
    this.item = item;
    this.claim = claim;
    this.lease = lease;
  }

  /// The item's key, which is the same in each delivery of the item.
  public Bytes key() {
    return item.key();
  }

  public Bytes value() {
    return item.value();
  }

  public String text() {
    return item.text();
  }

  /// The condition for a write that may happen only while this consumer has the claim.
  public Condition guard() {
    return Condition.unchanged(claim);
  }

  /// Removes the item from the queue, and does `writes` in the same transaction. So those writes happen at most once
  /// for each item. The conditions of a `Txn` among them decide only about that `Txn`, and not about the removal.
  ///
  /// @return false if nothing was done, because the claim is lost or the item was changed or deleted
  /// @throws UnknownOutcomeException if the response was lost, and the outcome could not be found out
  /// @throws IllegalStateException if the item is acknowledged already
  public boolean ack(Operation<?>... writes) {
    if (isAcknowledged) {
      throw new IllegalStateException("the item is acknowledged already");
    }
    TxnResult result =
        run(
            Txn.when(guard(), Condition.unchanged(item))
                .then(Delete.of(KeyRange.of(item.key())), Put.of(claim.key(), ACKNOWLEDGED).lease(claim.lease()))
                .then(writes)
                .otherwise(Get.of(KeyRange.of(claim.key()))));
    lease.end();
    isAcknowledged = result.succeeded() || wasAcknowledged(result.got(0));
    return isAcknowledged;
  }

  /// The first attempt is not repeated by the client, because it matters whether a response was lost.
  private TxnResult run(Txn ack) {
    try {
      return keys.run(ack);
    } catch (UnknownOutcomeException e) {
      unanswered = e;
    } catch (NotDoneException e) {
      throw unanswered == null ? e : unanswered;
    }
    try {
      return keys.repeating().run(ack);
    } catch (NotDoneException e) {
      throw unanswered;
    }
  }

  private boolean wasAcknowledged(GetResult claimNow) {
    Optional<KeyValue> own = claimNow.first().filter(found -> found.lease() == claim.lease());
    if (own.isEmpty() && unanswered != null) {
      throw unanswered;
    }
    return own.isPresent() && own.get().value().equals(ACKNOWLEDGED);
  }

  /// Returns the item to the front of the queue, unless it is acknowledged.
  @Override
  public void close() {
    if (!isAcknowledged) {
      lease.close();
    }
  }
}
