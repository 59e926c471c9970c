package dev.kvorum.client;

import java.time.Duration;
import java.util.Optional;

/// An election by name: one leads, the other candidates wait, and anybody can see who it is.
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
  /// @param value what observers are told, such as an address
  /// @throws LeaseLostException when the lease ends before, or the candidate's key is deleted
  /// @throws ForeignKeyException when an ordinary key under the election's prefix blocks the election
  public Leadership campaign(Lease lease, String value) throws InterruptedException {
    Place place = null;
    while (place == null) {
      place = Place.await(keys, watches, lease, name, Bytes.of(value), LONG);
    }
    return new Leadership(place);
  }

  /// Who leads, as key and value; nobody at times.
  public Optional<KeyValue> leader() {
    return look().first();
  }

  GetResult look() {
    return keys.run(new LockQueue(name).first());
  }

  /// Follows who leads from now on.
  public Leaders observe() {
    return new Leaders(this, watches.open(WatchRequest.of(new LockQueue(name).range()), keys.patience()));
  }

  /// Watches the candidates without waiting for a server.
  Watch watchFrom(long revision) {
    return watches.start(WatchRequest.of(new LockQueue(name).range()).fromRevision(revision));
  }
}
