package dev.kvorum.client;

import java.time.Duration;
import java.util.Optional;

/// A named election. One candidate leads, the others wait, and any client can observe the leader.
public final class Election {
  private static final Duration LONG = Duration.ofDays(1_000);

  private final Keys keys;
  private final Watches watches;
  private final String name;

  Election(Keys keys, Watches watches, String name) {
    this.keys = keys;
    this.watches = watches;
    this.name = name;
  }

  /// Waits until this candidate leads.
  ///
  /// @param value the value that observers see while this candidate leads, such as an address
  /// @throws LeaseLostException if the lease ends during the wait, or the candidate's key is deleted
  /// @throws ForeignKeyException when an ordinary key under the election's prefix blocks the election
  public Leadership campaign(Lease lease, String value) throws InterruptedException {
    Optional<Leadership> won = Optional.empty();
    while (won.isEmpty()) {
      won = tryCampaign(lease, value, LONG);
    }
    return won.get();
  }

  /// Like [#campaign], but withdraws after `timeout`. With zero, it wins only if there is no other candidate.
  public Optional<Leadership> tryCampaign(Lease lease, String value, Duration timeout) throws InterruptedException {
    LockRequest request = LockRequest.exclusive(name).withValue(value);
    return Optional.ofNullable(Place.await(keys, watches, lease, request, timeout)).map(Leadership::new);
  }

  /// The leader's key and value; empty if there is no leader.
  public Optional<KeyValue> leader() {
    return look().first();
  }

  GetResult look() {
    return keys.run(new LockQueue(name).first());
  }

  /// Observes the leader from now on.
  public Leaders observe() {
    WatchRequest queue = WatchRequest.of(new LockQueue(name).range());
    return new Leaders(this, watches.open(keys.namespace(), queue, keys.patience()));
  }

  /// Watches the candidates without waiting for a server.
  Watch watchFrom(long revision) {
    return watches.start(keys.namespace(), WatchRequest.of(new LockQueue(name).range()).fromRevision(revision));
  }
}
