package dev.kvorum.client;

import java.util.concurrent.CompletableFuture;

/// The leadership that a candidate has won in an [Election]. It is lost in the same ways as a [Lock].
public final class Leadership implements AutoCloseable {
  private final Place place;

  Leadership(Place place) {
    this.place = place;
  }

  /// Whether this candidate leads, as far as the client can know. Once false it stays so: close it, and campaign again.
  public boolean isHeld() {
    return place.isHeld();
  }

  /// A future that completes when [#isHeld] becomes false, including by [#close]. See [Lock#lost] for details.
  public CompletableFuture<Void> lost() {
    return place.lost();
  }

  /// Publishes a new value to the observers of the election.
  ///
  /// @throws LeaseLostException when the lead is lost
  public void proclaim(String value) {
    place.proclaim(Bytes.of(value));
  }

  /// A condition that lets a [Txn] succeed only while this candidate leads. A condition that is obtained after the
  /// leadership was lost never holds.
  public Condition isMine() {
    return place.isMine();
  }

  /// The create revision of this candidate's key. A later leader has a higher revision.
  public long revision() {
    return place.revision();
  }

  public Bytes key() {
    return place.key();
  }

  /// Resigns: the next candidate leads. An interrupt that is pending does not prevent that, and stays pending.
  ///
  /// @throws RequestException if the cluster does not answer; the next candidate leads at the latest when the lease
  ///     ends
  @Override
  public void close() {
    place.close();
  }
}
