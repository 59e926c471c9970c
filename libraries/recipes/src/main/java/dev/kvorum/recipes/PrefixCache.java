package dev.kvorum.recipes;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Event;
import dev.kvorum.client.KeyRange;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/// A copy in memory of all keys with a prefix. Each [Snapshot] is a state that the store once had, and never shows a
/// part of a transaction. The cache catches up after a compaction, a restore or an outage. It does not guarantee that
/// the state is the newest, not even after a write of this process, nor that a listener sees every state.
///
/// ```java
/// try (PrefixCache routes = PrefixCache.open(etcd, "routes/")) {
///   routes.addListener((snapshot, changes) -> System.out.println(changes));
///   Optional<KeyValue> home = routes.snapshot().get("routes/home");
/// }
/// ```
///
/// After each lost connection, the cache reads all its keys again, and serves the last state until then.
public final class PrefixCache extends BackgroundRecipe {
  /// Receives the states of a cache. A slow listener skips to the newest state. A call that throws is not repeated, so
  /// a listener that builds on `changes` must then start again from the snapshot.
  @FunctionalInterface
  public interface Listener {
    /// @param changes all differences from this listener's previous snapshot, in key order and with the previous
    ///     values; in the first call, all keys. A deletion has the revision of the snapshot.
    void onChange(Snapshot snapshot, List<Event> changes);
  }

  private final Listeners<Snapshot> listeners = stateListeners();
  private final RangeFollower follower;

  private PrefixCache(Etcd etcd, String prefix) {
    super(etcd, "cache", prefix);
    this.follower = new RangeFollower(this, KeyRange.prefix(prefix), listeners::publish);
  }

  /// Returns when the keys are loaded.
  ///
  /// @throws dev.kvorum.client.RequestException if the cluster refuses, or does not answer in time
  public static PrefixCache open(Etcd etcd, String prefix) {
    PrefixCache cache = new PrefixCache(etcd, prefix);
    cache.startOrClose(cache.follower::load);
    return cache;
  }

  /// The newest state that has arrived. This copies nothing and does not block.
  public Snapshot snapshot() {
    return follower.snapshot();
  }

  /// Calls `listener` with the present state, and after each change.
  public ListenerRegistration addListener(Listener listener) {
    Objects.requireNonNull(listener, "listener");
    AtomicReference<Snapshot> delivered = new AtomicReference<>(Snapshot.EMPTY);
    return listeners.add(
        snapshot -> {
          Snapshot previous = delivered.getAndSet(snapshot);
          List<Event> changes = snapshot.changesSince(previous);
          if (previous == Snapshot.EMPTY || !changes.isEmpty()) {
            listener.onChange(snapshot, changes);
          }
        });
  }

  @Override
  void stop() {
    follower.closeWatch();
    listeners.close();
  }
}
