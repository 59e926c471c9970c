package dev.kvorum.recipes;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Event;
import dev.kvorum.client.KeyRange;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/// A copy in memory of all keys with a prefix, or in some ranges. Each [Snapshot] is a state that the store once had,
/// and never shows a part of a transaction. The cache catches up after a compaction, a restore or an outage. It does
/// not guarantee that the state is the newest, not even after a write of this process, nor that a listener sees every
/// state.
///
/// ```java
/// try (PrefixCache routes = PrefixCache.open(etcd, "routes/")) {
///   routes.addListener((snapshot, changes) -> System.out.println(changes));
///   Optional<KeyValue> home = routes.snapshot().get("routes/home");
/// }
/// ```
///
/// After each lost connection, the cache reads all its keys again, and serves the last state until then.
public final class PrefixCache extends BackgroundRecipe implements Follower {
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

  private PrefixCache(Etcd etcd, List<KeyRange> ranges) {
    super(etcd, "cache", ranges.stream().map(range -> range.key().text()).collect(Collectors.joining(", ")));
    this.follower = new RangeFollower(this, ranges, true, listeners::publish);
  }

  /// Returns when the keys are loaded.
  ///
  /// @throws dev.kvorum.client.RequestException if the cluster refuses, or does not answer in time
  public static PrefixCache open(Etcd etcd, String prefix) {
    PrefixCache cache = new PrefixCache(etcd, prefix);
    cache.startOrClose(cache.follower::load);
    return cache;
  }

  /// Like [#open(Etcd, String)], for up to 128 small ranges. Each change leads to one read of all ranges.
  ///
  /// A range that the user may not read is no error. It keeps its last keys, is among the [#deniedRanges], and is
  /// followed when the permission is there. If that range has keys, the cache is behind meanwhile.
  public static PrefixCache open(Etcd etcd, List<KeyRange> ranges) {
    PrefixCache cache = new PrefixCache(etcd, ranges);
    cache.startOrClose(cache.follower::load);
    return cache;
  }

  /// Like [#open(Etcd, List)], but returns at once, and reads in the background.
  ///
  /// @param earlier the snapshot until then, such as [Snapshot#EMPTY] or one from a [SnapshotFile]
  public static PrefixCache start(Etcd etcd, List<KeyRange> ranges, Snapshot earlier) {
    PrefixCache cache = new PrefixCache(etcd, ranges);
    cache.follower.startFrom(earlier);
    cache.startOrClose(cache.follower::start);
    return cache;
  }

  /// The ranges for which the user had no permission at the last attempt.
  public List<KeyRange> deniedRanges() {
    return follower.denied();
  }

  @Override
  public Optional<Exception> whyBehind() {
    return follower.whyBehind();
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
    follower.closeWatches();
    listeners.close();
  }
}
