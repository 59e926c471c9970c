package dev.kvorum.client;

import java.util.concurrent.CompletableFuture;

/// A lock that is held: see [Etcd#lock]. It is lost when its lease is in doubt or ends, when its key is deleted, and
/// when the cluster is restored to a state in which the key is not the first of the queue.
///
/// No lock over a network can stop a holder that was paused, or that has not heard of its loss yet. Put each write that
/// only the holder may do in a transaction with the condition [#isMine]. For other systems, pass [#revision] as a
/// fencing token: later holders have higher ones. Across a restore, that is true only with `--bump-revision`.
public final class Lock implements AutoCloseable {
  private final Place place;

  Lock(Place place) {
    this.place = place;
  }

  /// Whether the lock is held, as far as this client can know. Once false it stays so: close it, and lock again.
  public boolean isHeld() {
    return place.isHeld();
  }

  /// A future that completes when [#isHeld] becomes false, including by [#close].
  ///
  /// If the lease cannot be renewed, the future completes before the cluster can give the lock to another client. A
  /// deleted key, a revoked lease or a restore frees the lock at once, so the future completes afterwards, normally
  /// within one round trip. If the client's watch reports nothing, a periodic read detects the loss. That read is made
  /// every third of the TTL, and at least every 5 seconds.
  ///
  /// Each call returns a new future, whose callbacks may block. The lock keeps each future (some 30 bytes), so poll
  /// [#isHeld] or one future, not this method.
  public CompletableFuture<Void> lost() {
    return place.lost();
  }

  /// A condition that lets a [Txn] succeed only while this lock is held. A condition that is obtained after the lock
  /// was lost never holds.
  public Condition isMine() {
    return place.isMine();
  }

  /// The create revision of the lock's key, which can be used as a fencing token.
  public long revision() {
    return place.revision();
  }

  public Bytes key() {
    return place.key();
  }

  /// Releases the lock. An interrupt that is pending does not prevent the release, and stays pending.
  ///
  /// @throws RequestException if the cluster does not answer; the client keeps retrying until the lease ends
  @Override
  public void close() {
    place.close();
  }
}
