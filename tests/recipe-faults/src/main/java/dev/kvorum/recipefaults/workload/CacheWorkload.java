package dev.kvorum.recipefaults.workload;

import dev.kvorum.client.Delete;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Operation;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.recipes.PrefixCache;
import dev.kvorum.recipes.Snapshot;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// `PrefixCache`, with the rules of [ViewWorkload] and two more.
///
/// - `revision`: a snapshot equals the store at the snapshot's revision, even at the end of the run.
/// - `events`: the events of a listener's call lead from the snapshot of the call before to the new snapshot.
final class CacheWorkload extends ViewWorkload<Map<String, KeyValue>> {
  private final Queue<Snapshot> snapshots = new ConcurrentLinkedQueue<>();
  private final BiFunction<Etcd, String, PrefixCache> opener;

  CacheWorkload(String name, RunContext run, BiFunction<Etcd, String, PrefixCache> opener) {
    super(name, run);
    this.opener = opener;
  }

  /// Follows each group of keys as a range of its own, as the imports of Spring do. Transactions span the groups.
  static PrefixCache openInParts(Etcd etcd, String prefix) {
    return PrefixCache.open(etcd, Stream.of("a", "b", "c").map(group -> KeyRange.prefix(prefix + group)).toList());
  }

  @Override
  Operation<?> randomWrite() {
    String value = Integer.toString(nextNumber());
    return switch (random.nextInt(8)) {
      case 0 -> Delete.of(KeyRange.prefix(prefix + "a"));
      case 1 -> Delete.of(randomKey("b"));
      case 2 -> Put.of(name + "0", "the first key after the prefix");
      case 3, 4 -> Txn.of(Put.of(randomKey("b"), value), Put.of(randomKey("a"), value), Delete.of(randomKey("c")));
      default -> Put.of(randomKey("c"), value);
    };
  }

  private String randomKey(String group) {
    return prefix + group + random.nextInt(4);
  }

  @Override
  View<Map<String, KeyValue>> open(Etcd etcd, Consumer<Map<String, KeyValue>> listener) {
    PrefixCache cache = opener.apply(etcd, prefix);
    Map<String, KeyValue> replayed = new TreeMap<>();
    cache.addListener(
        (snapshot, events) -> {
          events.forEach(event -> StoreHistory.apply(event, replayed));
          Map<String, KeyValue> keys = observe(snapshot);
          check(replayed.equals(keys), "events", () -> "the events lead to " + replayed + " instead of " + keys);
          listener.accept(keys);
        });
    return new View<>(cache, () -> observe(cache.snapshot()));
  }

  private Map<String, KeyValue> observe(Snapshot snapshot) {
    snapshots.add(snapshot);
    return keys(snapshot);
  }

  private static Map<String, KeyValue> keys(Snapshot snapshot) {
    Map<String, KeyValue> keys = new TreeMap<>();
    snapshot.forEach(key -> keys.put(key.key().text(), key));
    return keys;
  }

  @Override
  Optional<Map<String, KeyValue>> expected(Map<String, KeyValue> state) {
    return Optional.of(state);
  }

  @Override
  boolean isInvalid(Map<String, KeyValue> state) {
    return false;
  }

  @Override
  public void judge() {
    super.judge();
    NavigableMap<Long, Map<String, KeyValue>> states = history.states(prefix);
    for (Snapshot snapshot : snapshots) {
      List<KeyValue> stored = List.copyOf(states.floorEntry(snapshot.revision()).getValue().values());
      check(
          snapshot.stream().toList().equals(stored) && snapshot.size() == stored.size(),
          "revision",
          () -> "revision " + snapshot.revision() + " has " + stored + ", but its snapshot " + keys(snapshot));
    }
  }
}
