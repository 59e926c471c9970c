package dev.kvorum.state.keys;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One write transaction on the keys: everything it changes has one main revision, with subs in order.
///
/// It cannot be undone: check first (lease exists, key exists, revisions readable), then change. Reads see its own
/// changes. A nested txn simply uses the same object. On the apply loop, one at a time, from [KvStore#begin] to [#end].
///
/// **Many deletions.** One request may delete a million keys. Then the index is changed leaf by leaf, and is published
/// periodically at the previous revision, so that the old leaves can be freed. The tombstones are read from the index
/// when they are written ([DeletedRange]), and no events are built. A deletion therefore needs only a few bytes for
/// each key.
public final class KvTxn {
  /// Keys whose deletions are held one by one take no more than this together.
  private static final long KEY_BYTES_HELD_MAX = 256 * 1024;

  /// The number of changed leaves after which the index is published again.
  private static final int LEAVES_PER_VIEW = 1024;

  /// To find a lease's deletions in the index, so many keys at most may be passed for each.
  private static final int KEYS_PASSED_MAX = 16;
  /// A range that passes more entries of the index is not [short][#isShort].
  public static final int SHORT_RANGE_ENTRIES_MAX = 128;

  private final KvStore store;
  private final long beginRevision;
  private @Nullable List<Event> events = new ArrayList<>(2);
  private final List<DeletedRange> deletedRanges = new ArrayList<>(0);
  private int changes;
  private int puts;
  private int leaves;
  private boolean ended;
  private @Nullable KvState state;

  KvTxn(KvStore store, long beginRevision) {
    this.store = store;
    this.beginRevision = beginRevision;
  }

  /// The store's revision when it began.
  public long beginRevision() {
    return beginRevision;
  }

  /// What reads and responses within it name: the begin revision, and one more once it has changed anything.
  public long revision() {
    return changes == 0 ? beginRevision : beginRevision + 1;
  }

  /// The encoded key value of `key` as this transaction sees it; null when absent.
  public byte @Nullable [] get(Bytes key) throws CorruptionException {
    KvState now = state();
    KeyEntry entry = now.index().find(key.array());
    return entry == null || !entry.isLive() ? null : now.record(entry.main(), entry.sub());
  }

  /// @throws dev.kvorum.api.EtcdException `COMPACTED` or `FUTURE_REV`
  public RangeResult range(KeyRange range, RangeOptions options) throws CorruptionException {
    return state().range(range, options);
  }

  /// Whether a range passes only a few entries of the index. Deleted keys count, because a read has to skip them.
  public boolean isShort(KeyRange range) {
    if (range.isSingle()) {
      return true;
    }
    IndexView.Walk walk = state().index().walk(range);
    for (int left = Math.min(SHORT_RANGE_ENTRIES_MAX, store.changesHeldMax()); walk.next(); left--) {
      if (left == 0) {
        return false;
      }
    }
    return true;
  }

  /// What this transaction sees now, for any thread. The caller must close the view, and may use it only for ranges.
  public KvView view() {
    return store.viewAt(revision());
  }

  /// As [KvView#forEach].
  public void forEach(KeyRange range, Predicate<byte[]> visitor) throws CorruptionException {
    state().forEach(range, visitor);
  }

  /// As [KvView#forEach].
  public void forEach(KeyRange range, KeyNumber number, LongPredicate visitor) {
    state().forEach(range, number, visitor);
  }

  /// Throws what [#range] at `revision` would, without reading: 0 is the latest, and anything else must lie within
  /// history.
  public void checkRevision(long revision) {
    if (revision != 0) {
      state().check(revision);
    }
  }

  /// What it sees now; kept from one read to the next as long as nothing changes.
  private KvState state() {
    KvState now = state;
    if (now == null) {
      now = store.state(revision());
      state = now;
    }
    return now;
  }

  /// Sets `key` to `value` and attaches it to `lease`, which must exist, or to none (0).
  public void put(Bytes key, Bytes value, long lease) {
    Invariant.check(!ended, "a transaction is used after its end");
    state = null;
    long main = beginRevision + 1;
    store.beforePut(this);
    int sub = changes++;
    int slot = store.leases().slotOf(lease);
    KeyEntry before = store.index().put(key.array(), main, sub, slot, value.size());
    boolean existed = before != null && before.isLive();
    long created = before != null && existed ? before.created() : main;
    long version = before != null && existed ? before.version() + 1 : 1;
    byte[] record = StoredKv.encode(key.array(), created, main, version, value.array(), lease);
    store.batch().putKey(main, sub, false, record);
    puts++;
    note(new Event(Event.Type.PUT, key, record, main, sub, !existed));
    bind(key.array(), before != null && existed ? before.lease() : 0, slot);
  }

  private void note(Event event) {
    if (events != null) {
      events.add(event);
      if (events.size() > store.changesHeldMax()) {
        events = null;
      }
    }
  }

  /// @param old the slot of its previous lease
  /// @param slot of its new lease
  private void bind(byte[] key, int old, int slot) {
    if (old == slot) {
      return;
    }
    LeaseBinding leases = store.leases();
    if (old != 0) {
      leases.detach(old, key);
    }
    if (slot != 0) {
      leases.attach(slot, key);
    }
  }

  /// Deletes the keys of `range` in key order. @return how many there were
  public long deleteRange(KeyRange range) {
    Invariant.check(!ended, "a transaction is used after its end");
    List<byte[]> keys = few(state().index().walk(range));
    if (keys == null) {
      return deleteMany(range);
    }
    for (byte[] key : keys) {
      bind(key, delete(key).lease(), 0);
    }
    return keys.size();
  }

  /// The live keys of a walk; null when they and their events are too many to keep in memory.
  private @Nullable List<byte[]> few(IndexView.Walk walk) {
    List<byte[]> keys = new ArrayList<>();
    long bytes = 0;
    while (walk.nextLive(IndexView.LATEST)) {
      bytes += walk.keyLength();
      if (keys.size() == store.changesHeldMax() || bytes > KEY_BYTES_HELD_MAX) {
        return null;
      }
      keys.add(walk.key());
    }
    return keys;
  }

  /// @return what was known of the key before
  private KeyEntry delete(byte[] key) {
    state = null;
    long main = beginRevision + 1;
    int sub = changes++;
    KeyEntry before = store.index().tombstone(key, main, sub);
    store.batch().putKey(main, sub, true, StoredKv.encodeTombstone(key));
    note(Event.deletion(Bytes.wrap(key), main, sub));
    return before;
  }

  private long deleteMany(KeyRange range) {
    state = null;
    events = null;
    int first = changes;
    byte[] end = range.isSingle() ? IndexView.successor(range.startArray()) : range.endArray();
    byte[] next = range.startArray();
    while (next != null) {
      next = store.index().deleteLeaf(next, end, beginRevision + 1, changes, this::deleting);
      leafChanged();
    }
    deleted(range, first);
    return (long) changes - first;
  }

  private void deleting(Leaf leaf, int from, int to) {
    for (int row = from; row < to; row++) {
      if (leaf.isLive(row)) {
        changes++;
        if (leaf.lease(row) != 0) {
          store.leases().detach(leaf.lease(row), leaf.key(row));
        }
      }
    }
  }

  private void leafChanged() {
    if (++leaves % LEAVES_PER_VIEW == 0) {
      store.publishBefore(this);
    }
  }

  private void deleted(KeyRange range, int firstSub) {
    if (changes > firstSub) {
      DeletedRange deleted = new DeletedRange(range, beginRevision + 1, firstSub, changes - firstSub);
      deletedRanges.add(deleted);
      store.batch().deleteKeys(beginRevision + 1, firstSub, deleted);
    }
  }

  /// Deletes all keys of a lease, in key order, and takes them off it.
  ///
  /// @param slot the lease's
  public void deleteAll(LeaseKeys attached, int slot) {
    Invariant.check(!ended, "a transaction is used after its end");
    if (few(attached.walk(slot)) == null) {
      deleteMany(attached, slot);
      return;
    }
    for (List<byte[]> keys = attached.take(slot); !keys.isEmpty(); keys = attached.take(slot)) {
      keys.forEach(this::delete);
    }
  }

  /// A lease's keys can be spread over the whole index, so finding them again costs a full scan. If that is too
  /// expensive for their number, their records are kept in memory.
  private void deleteMany(LeaseKeys attached, int slot) {
    state = null;
    events = null;
    int first = changes;
    long main = beginRevision + 1;
    boolean found = store.index().keyCount() <= KEYS_PASSED_MAX * weight(attached.walk(slot));
    byte[] firstKey = new byte[0];
    byte[] lastKey = new byte[0];
    for (List<byte[]> keys = attached.take(slot); !keys.isEmpty(); keys = attached.take(slot)) {
      for (byte[] key : keys) {
        int sub = changes++;
        store.index().tombstone(key, main, sub);
        if (!found) {
          store.batch().putKey(main, sub, true, StoredKv.encodeTombstone(key));
        }
      }
      firstKey = firstKey.length == 0 ? keys.getFirst() : firstKey;
      lastKey = keys.getLast();
      leafChanged();
    }
    if (found) {
      deleted(KeyRange.range(Bytes.wrap(firstKey), Bytes.wrap(IndexView.successor(lastKey))), first);
    }
  }

  /// The number of keys that a walk finds, with long keys counted more than once.
  private static long weight(IndexView.Walk walk) {
    long weight = 0;
    while (walk.next()) {
      weight += 1 + walk.keyLength() / 1024;
    }
    return weight;
  }

  /// Ends it. Readers see nothing of it before the next [KvStore#publish].
  public TxnResult end() {
    Invariant.check(!ended, "a transaction is ended twice");
    ended = true;
    for (int i = 0; i < deletedRanges.size(); i++) {
      deletedRanges.get(i).ended(store.index().view());
    }
    store.ended(revision(), changes);
    Changes all =
        events != null
            ? Changes.held(puts, events)
            : Changes.tooMany(puts, changes - puts, store.batch().memtable().slice(), revision());
    return new TxnResult(revision(), all);
  }
}
