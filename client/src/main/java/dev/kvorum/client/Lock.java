package dev.kvorum.client;

import java.util.concurrent.CompletableFuture;

/// A lock that is held, as long as its lease is: see [Etcd#lock].
///
/// No lock over a network keeps a holder from working on who was stopped for longer than his lease lives. What must
/// never be done by two belongs in a transaction with the condition [#isMine], or carries [#revision] to where it is
/// done: later holders have higher ones.
public final class Lock implements AutoCloseable {
  private final Place place;

  Lock(Place place) {
    this.place = place;
  }

  /// Whether nobody else can have it. Once false it stays so: close it, and lock again.
  public boolean isHeld() {
    return place.isSure();
  }

  /// Done as soon as its lease is in doubt, which comes before anybody else can get the lock.
  public CompletableFuture<Void> lost() {
    return place.doubt();
  }

  /// For a [Txn] that only the holder may do.
  public Condition isMine() {
    return place.isMine();
  }

  /// At which its place in the queue was taken.
  public long revision() {
    return place.revision();
  }

  public Bytes key() {
    return place.key();
  }

  /// Gives it to the next.
  ///
  /// @throws RequestException when the cluster does not answer: the client tries on for as long as the lease lives
  @Override
  public void close() {
    place.leave();
  }
}
