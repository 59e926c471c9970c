package dev.kvorum.recipefaults.workload;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Changes;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Event;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Watch;
import dev.kvorum.client.WatchRequest;
import dev.kvorum.recipefaults.process.Journal;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;

/// Every change of the store since its first revision. The judges compare with this record, which no compaction
/// shortens. One thread writes it, and any thread reads it.
public final class StoreHistory {
  /// What `WorkQueue` puts before the key of an item to get the key of its claim.
  static final String CLAIMS = "__claims.";

  private final Queue<Changes> changes = new ConcurrentLinkedQueue<>();
  private final NavigableMap<String, KeyValue> keys = new ConcurrentSkipListMap<>();
  private volatile long revision = 1;

  /// Records until the client is closed. Nothing above [#revision] may be compacted.
  void record(Etcd etcd, Journal journal) {
    while (!etcd.isClosed()) {
      try (Watch watch = etcd.watch(WatchRequest.of(KeyRange.all()).fromRevision(revision + 1))) {
        while (true) {
          add(watch.next(), journal);
        }
      } catch (RequestException | InterruptedException e) {
        journal.log("faults", "the watch of the history has ended: " + e);
      }
    }
  }

  private void add(Changes next, Journal journal) {
    if (next.revision() != revision + 1) {
      journal.fail("client", "history", "a watch of all keys has revision " + next.revision() + " after " + revision);
    }
    for (Event event : next.events()) {
      String key = event.key().text();
      String change = isPut(event) ? " puts " + key + " = " + event.keyValue().text() : " deletes " + key;
      journal.log(key.replace(CLAIMS, "").split("[/.]")[0], "revision " + next.revision() + change);
      apply(event, keys);
    }
    changes.add(next);
    revision = next.revision();
  }

  static boolean isPut(Event event) {
    return event.kind() == Event.Kind.PUT;
  }

  static void apply(Event event, Map<String, KeyValue> state) {
    if (isPut(event)) {
      state.put(event.key().text(), event.keyValue());
    } else {
      state.remove(event.key().text());
    }
  }

  /// The newest recorded revision. A linearizable request that starts now sees at least this revision.
  public long revision() {
    return revision;
  }

  /// The newest recorded state of a prefix.
  public Map<String, KeyValue> state(String prefix) {
    return new TreeMap<>(keys.subMap(prefix, prefix + Character.MAX_VALUE));
  }

  List<Event> events(String prefix) {
    Bytes start = Bytes.of(prefix);
    return changes.stream()
        .flatMap(each -> each.events().stream())
        .filter(event -> event.key().startsWith(start))
        .toList();
  }

  List<KeyValue> puts(String prefix) {
    return events(prefix).stream().filter(StoreHistory::isPut).map(Event::keyValue).toList();
  }

  /// All states of a prefix, by the revision at which each began. The first is the empty state at 0.
  NavigableMap<Long, Map<String, KeyValue>> states(String prefix) {
    NavigableMap<Long, Map<String, KeyValue>> states = new TreeMap<>(Map.of(0L, Map.of()));
    for (Event event : events(prefix)) {
      Map<String, KeyValue> before = states.lastEntry().getValue();
      apply(event, states.computeIfAbsent(event.keyValue().modRevision(), _ -> new TreeMap<>(before)));
    }
    return states;
  }

  /// Those of the `states` that the store had at some revision of `from..to`.
  static <T> Collection<T> between(NavigableMap<Long, T> states, long from, long to) {
    return states.subMap(states.floorKey(from), true, to, true).values();
  }
}
