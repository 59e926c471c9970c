package dev.kvorum.client;

import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/// A summary of a range at some revision: the number of its keys, and a hash of each of its first keys. The hash covers
/// the value only if the range is a single key. So the server answers from its index, and the response is small.
final class Fingerprint {
  static final int KEYS_MAX = 256;

  private final KeyRange range;
  /// The first keys of the range, without gaps. Deletions can leave fewer than [#KEYS_MAX].
  private final TreeMap<Bytes, Integer> hashes = new TreeMap<>();
  private long count;

  private Fingerprint(KeyRange range, List<KeyValue> first, long count) {
    this.range = range;
    this.count = count;
    first.forEach(keyValue -> hashes.put(keyValue.key(), hash(keyValue)));
  }

  /// @param result of [#read]
  static Fingerprint of(KeyRange range, GetResult result) {
    return new Fingerprint(range, result.keyValues(), result.count());
  }

  /// The key of `event` after that event.
  static Fingerprint of(Event event) {
    List<KeyValue> found = event.kind() == Event.Kind.PUT ? List.of(event.keyValue()) : List.of();
    return new Fingerprint(KeyRange.of(event.key()), found, found.size());
  }

  /// Linearizable, so that neither a member that lags nor a proxy's cache answers. Neither sorted nor filtered, because
  /// etcd would load the whole range for that.
  static Get read(KeyRange range, long revision) {
    Get.Detail detail = range.end().isEmpty() ? Get.Detail.ALL : Get.Detail.KEYS;
    return Get.of(range).atRevision(revision).limit(KEYS_MAX).only(detail);
  }

  KeyRange range() {
    return range;
  }

  /// Follows a change of a key in the range.
  void apply(Event event) {
    if (event.kind() == Event.Kind.DELETE) {
      hashes.remove(event.key());
      count--;
      return;
    }
    if (hashes.size() == count || hashes.ceilingKey(event.key()) != null) {
      hashes.put(event.key(), hash(event.keyValue()));
    }
    if (hashes.size() > KEYS_MAX) {
      hashes.pollLastEntry();
    }
    if (event.isCreation()) {
      count++;
    }
  }

  /// @param result of [#read]
  boolean matches(GetResult result) {
    return result.count() == count
        && result.keyValues().stream()
            .limit(hashes.size())
            .allMatch(keyValue -> Objects.equals(hashes.get(keyValue.key()), hash(keyValue)));
  }

  private int hash(KeyValue keyValue) {
    Bytes value = range.end().isEmpty() ? keyValue.value() : Bytes.EMPTY;
    return Objects.hash(keyValue.createRevision(), keyValue.modRevision(), keyValue.version(), value);
  }
}
