package dev.kvorum.client;

import dev.kvorum.api.EtcdError;
import dev.kvorum.client.Condition.Relation;
import dev.kvorum.client.Condition.Subject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/// The reads and writes of one attempt of [Keys#transact]. All reads see the store at one revision, and the attempt's
/// own writes. The writes stay in the client until the function returns.
///
/// Not thread-safe. After the function has returned, all methods throw [IllegalStateException].
public final class Transaction {
  /// Has the remaining time as its timeout.
  private final Supplier<Keys> keys;
  /// The keys that are known at `revision`. This attempt need not have read all of them.
  private final Map<Bytes, Optional<KeyValue>> snapshot = new HashMap<>();
  /// With their mod revisions.
  private final Map<Bytes, Long> reads = new LinkedHashMap<>();
  private final Map<Bytes, Operation<?>> writes = new LinkedHashMap<>();
  private final List<Condition> required = new ArrayList<>();
  /// 0 while the snapshot is empty.
  private long revision;
  private boolean isCompacted;
  private boolean hasEnded;

  Transaction(Supplier<Keys> keys) {
    this.keys = keys;
  }

  /// The value as UTF-8 text, or empty if the key does not exist.
  public Optional<String> get(String key) {
    return get(Bytes.of(key)).map(Bytes::text);
  }

  /// The value, or empty if the key does not exist.
  public Optional<Bytes> get(Bytes key) {
    requireActive();
    Operation<?> write = writes.get(key);
    if (write != null) {
      return write instanceof Put put ? Optional.ofNullable(put.value()) : Optional.empty();
    }
    return stored(key).map(KeyValue::value);
  }

  /// The key with its revisions and its lease, as it is without the writes of this transaction.
  public Optional<KeyValue> stored(Bytes key) {
    requireActive();
    Optional<KeyValue> found = snapshot.computeIfAbsent(key, this::read);
    reads.put(key, found.map(KeyValue::modRevision).orElse(0L));
    return found;
  }

  private Optional<KeyValue> read(Bytes key) {
    Get get = Get.of(KeyRange.of(key));
    if (revision == 0) {
      GetResult first = keys.get().run(get);
      revision = first.revision();
      return first.first();
    }
    try {
      return keys.get().readAt(revision, get).first();
    } catch (NotDoneException e) {
      isCompacted |= e.error() == EtcdError.COMPACTED;
      throw e;
    }
  }

  public void put(String key, String value) {
    put(Bytes.of(key), Bytes.of(value));
  }

  public void put(Bytes key, Bytes value) {
    put(key, value, 0);
  }

  public void put(String key, String value, Lease lease) {
    put(Bytes.of(key), Bytes.of(value), lease.id());
  }

  /// Writes a key with a lease.
  ///
  /// @param lease an ID, 0 for none, or [Put#SAME_LEASE]
  public void put(Bytes key, Bytes value, long lease) {
    requireActive();
    long used = lease == Put.SAME_LEASE && writes.get(key) instanceof Put earlier ? earlier.lease() : lease;
    writes.put(key, Put.of(key, Objects.requireNonNull(value, "value")).lease(used));
  }

  public void delete(String key) {
    delete(Bytes.of(key));
  }

  public void delete(Bytes key) {
    requireActive();
    writes.put(key, Delete.of(KeyRange.of(key)));
  }

  /// Adds a condition that must hold at the commit, such as [Lock#isMine]. Otherwise [Keys#transact] throws a
  /// [RequirementFailedException] and makes no further attempt.
  public void require(Condition condition) {
    requireActive();
    required.add(Objects.requireNonNull(condition, "condition"));
  }

  private void requireActive() {
    if (hasEnded) {
      throw new IllegalStateException("a transaction cannot be used after its function has returned");
    }
  }

  void end() {
    hasEnded = true;
  }

  /// Whether a read has failed because of a compaction. The function may have caught or wrapped the exception.
  boolean isCompacted() {
    return isCompacted;
  }

  /// Returns false after a conflict. Then `next` has the present state of the keys that this attempt has read.
  boolean commit(Transaction next) {
    if (writes.isEmpty() && required.isEmpty()) {
      return true;
    }
    List<Operation<?>> onFailure = new ArrayList<>();
    reads.keySet().forEach(key -> onFailure.add(Get.of(KeyRange.of(key))));
    if (!required.isEmpty()) {
      onFailure.add(new Txn(required, List.of(), List.of()));
    }
    TxnResult result = keys.get().run(new Txn(conditions(), List.copyOf(writes.values()), onFailure));
    if (result.succeeded()) {
      return true;
    }
    if (!required.isEmpty() && !((TxnResult) result.results().get(reads.size())).succeeded()) {
      throw new RequirementFailedException(required);
    }
    int index = 0;
    for (Bytes key : reads.keySet()) {
      next.snapshot.put(key, result.got(index++).first());
      next.revision = result.revision();
    }
    return false;
  }

  /// After a failed [#commit], a key that has changed: the first one that was read, or else the first written one.
  Bytes conflictingKey(Transaction next) {
    for (Bytes key : reads.keySet()) {
      if (!Objects.equals(snapshot.get(key), next.snapshot.get(key))) {
        return key;
      }
    }
    return (writes.isEmpty() ? reads : writes).keySet().iterator().next();
  }

  private List<Condition> conditions() {
    List<Condition> all = new ArrayList<>(required);
    reads.forEach((key, seen) -> all.add(new Condition(KeyRange.of(key), Subject.MOD_REVISION, Relation.EQUAL, seen)));
    for (Bytes key : writes.keySet()) {
      if (!reads.isEmpty() && !reads.containsKey(key)) {
        all.add(new Condition(KeyRange.of(key), Subject.MOD_REVISION, Relation.LESS, revision + 1));
      }
    }
    return all;
  }
}
