package dev.kvorum.recipes;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Changes;
import dev.kvorum.client.Event;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// All keys of a [PrefixCache] as the store had them at one revision, in key order. It never changes.
public final class Snapshot implements Iterable<KeyValue> {
  /// No keys, at revision 0.
  public static final Snapshot EMPTY = new Snapshot(0, null);

  private final long revision;
  private final @Nullable KeyTree tree;

  Snapshot(long revision, @Nullable KeyTree tree) {
    this.revision = revision;
    this.tree = tree;
  }

  /// @param keys in any order; a key may be repeated
  static Snapshot of(long revision, List<KeyValue> keys) {
    List<KeyValue> distinct = new ArrayList<>(keys.size());
    for (KeyValue each : keys.stream().sorted(Comparator.comparing(KeyValue::key)).toList()) {
      if (distinct.isEmpty() || !distinct.get(distinct.size() - 1).key().equals(each.key())) {
        distinct.add(each);
      }
    }
    return new Snapshot(revision, KeyTree.of(distinct));
  }

  /// A later snapshot has a lower revision only after a restore of the cluster.
  public long revision() {
    return revision;
  }

  /// @param key the whole key, with the prefix
  public Optional<KeyValue> get(String key) {
    return get(Bytes.of(key));
  }

  public Optional<KeyValue> get(Bytes key) {
    return Optional.ofNullable(KeyTree.get(tree, key));
  }

  /// This visits all keys of the snapshot.
  public List<KeyValue> keysIn(KeyRange range) {
    return stream().filter(each -> range.contains(each.key())).toList();
  }

  public int size() {
    return KeyTree.size(tree);
  }

  @Override
  public Iterator<KeyValue> iterator() {
    return new TreeCursor(tree);
  }

  public Stream<KeyValue> stream() {
    return StreamSupport.stream(Spliterators.spliterator(iterator(), size(), Spliterator.ORDERED), false);
  }

  Snapshot with(Changes changes) {
    KeyTree next = tree;
    for (Event event : changes.events()) {
      next = event.kind() == Event.Kind.PUT ? KeyTree.put(next, event.keyValue()) : KeyTree.remove(next, event.key());
    }
    return new Snapshot(changes.revision(), next);
  }

  /// Takes one key, or its absence, and the revision from `other`.
  Snapshot withKeyOf(Snapshot other, Bytes key) {
    KeyValue entry = KeyTree.get(other.tree, key);
    return new Snapshot(other.revision, entry == null ? KeyTree.remove(tree, key) : KeyTree.put(tree, entry));
  }

  List<Event> changesSince(Snapshot earlier) {
    return TreeCursor.differences(earlier.tree, tree, revision);
  }

  @Override
  public String toString() {
    return size() + " keys at revision " + revision;
  }
}
