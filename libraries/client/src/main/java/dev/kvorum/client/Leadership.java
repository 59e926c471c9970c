package dev.kvorum.client;

import java.util.concurrent.CompletableFuture;

/// The lead, won in an [Election] and lost in the same ways as a [Lock].
public final class Leadership implements AutoCloseable {
  private final Place place;

  Leadership(Place place) {
    this.place = place;
  }

  /// Whether this candidate leads, as far as the client can know. Once false it stays so: close it, and campaign again.
  public boolean isHeld() {
    return place.isHeld();
  }

  /// Done when [#isHeld] becomes false, also by [#close]. [Lock#lost] describes when and on which thread.
  public CompletableFuture<Void> lost() {
    return place.lost();
  }

  /// Publishes a new value to the observers of the election.
  ///
  /// @throws LeaseLostException when the lead is lost
  public void proclaim(String value) {
    place.proclaim(Bytes.of(value));
  }

  /// For a [Txn] that only the leader may do. A condition that is obtained after the loss never holds.
  public Condition isMine() {
    return place.isMine();
  }

  /// At which the campaign began; that of a later leader is higher.
  public long revision() {
    return place.revision();
  }

  public Bytes key() {
    return place.key();
  }

  /// Resigns: the next candidate leads. An interrupt that is pending does not prevent that, and stays pending.
  ///
  /// @throws RequestException when the cluster does not answer: the lead is free once the lease has ended
  @Override
  public void close() {
    place.close();
  }
}
