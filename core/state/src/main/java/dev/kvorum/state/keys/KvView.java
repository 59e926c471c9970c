package dev.kvorum.state.keys;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Invariant;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The key space at one moment, for any thread: immutable, and unaffected by whatever is applied, committed, compacted
/// or defragmented after it was published.
///
/// It is reference-counted: the caller of [KvStore#view] must close it. Its bolt pages are not reused while it is open,
/// so hold it for a request or a batch of history, not for a connection's life.
///
/// Methods taking a revision read the latest at or below 0, and refuse with `COMPACTED` or `FUTURE_REV`
/// ([dev.kvorum.api.EtcdException]) what lies outside history.
public final class KvView implements AutoCloseable {
  /// A leaf element of bolt, the revision as its key, and the numbers of a record.
  private static final long RECORD_OVERHEAD_BYTES = 16 + 17 + 12;

  private final KvState state;
  private final AtomicInteger holders = new AtomicInteger(1);

  KvView(KvState state) {
    this.state = state;
    state.read().retain();
  }

  /// @return false when the view is already closed; take a newer one
  boolean tryRetain() {
    int now = holders.get();
    while (now > 0) {
      int seen = holders.compareAndExchange(now, now + 1);
      if (seen == now) {
        return true;
      }
      now = seen;
    }
    return false;
  }

  /// For a caller that holds it already and hands it to another.
  public KvView retain() {
    Invariant.check(tryRetain(), "a released view is retained");
    return this;
  }

  public void release() {
    int left = holders.decrementAndGet();
    Invariant.check(left >= 0, "a view is released too often");
    if (left == 0) {
      state.read().release();
    }
  }

  /// Same as [#release].
  @Override
  public void close() {
    release();
  }

  /// The revision of the last change it has.
  public long currentRevision() {
    return state.currentRevision();
  }

  /// History below it cannot be read; -1 when nothing was ever compacted.
  public long compactRevision() {
    return state.compactRevision();
  }

  /// The encoded key value of `key` at `revision`; null when absent then.
  public byte @Nullable [] get(Bytes key, long revision) throws CorruptionException {
    return state.get(key.array(), revision);
  }

  /// Keys of `range` present at `revision`. At the latest one it costs no more for many keys than for few.
  public long count(KeyRange range, long revision) {
    return state.count(range, revision);
  }

  /// The sums of an interval. They come from the index, and take time only for what has changed since the last call.
  public KeySums sums(KeyRange range) {
    return state.index().sums(range, state.forIndex(currentRevision()));
  }

  /// About the least space in the database of the revisions that a compaction at `revision` removes. It walks the whole
  /// index: for a worker, not for a loop.
  public long obsoleteBytes(long revision) {
    long bytes = 0;
    for (IndexView.Walk walk = state.index().walk(KeyRange.all()); walk.next(); ) {
      KeyEntry entry = walk.entry();
      for (int position = entry.firstKept(revision) - 1; position >= 0; position--) {
        bytes += RECORD_OVERHEAD_BYTES + walk.keyLength() + entry.valueBytesAt(position);
      }
    }
    return bytes;
  }

  /// The length of `key` and its value at `revision`, from the index; 0 if the key is absent then. It refuses no
  /// revision, and may answer 0 for one that is compacted.
  public long sizeOf(Bytes key, long revision) {
    KeyEntry entry = state.index().find(key.array());
    int at = entry == null ? -1 : entry.liveAt(revision > 0 ? revision : currentRevision());
    return entry == null || at < 0 ? 0 : (long) key.size() + entry.valueBytesAt(at);
  }

  /// Whether the records of `range` at `revision` can be read without waiting for the disk. No for more than a few.
  public boolean isAtHand(KeyRange range, long revision) throws CorruptionException {
    return state.isAtHand(range, revision);
  }

  public RangeResult range(KeyRange range, RangeOptions options) throws CorruptionException {
    return state.range(range, options);
  }

  /// The same, unless the records it has to read take more than `bytesMax`: then null, having read about that much.
  /// For what may be larger there is [KeyScan].
  public @Nullable RangeResult rangeWithin(KeyRange range, RangeOptions options, long bytesMax)
      throws CorruptionException {
    return state.rangeWithin(range, options, bytesMax);
  }

  /// The lengths of the records that a range reads, if the index chooses a few of its keys by a filter or an order.
  /// Null for any other range.
  public int @Nullable [] rankedLengths(KeyRange range, RangeOptions options) throws CorruptionException {
    return RangeQuery.rankedLengths(state, range, options);
  }

  /// Visits the current encoded key values of `range`, in any order, until `visitor` returns false.
  public void forEach(KeyRange range, Predicate<byte[]> visitor) throws CorruptionException {
    state.forEach(range, visitor);
  }

  /// Visits a number of each current key of `range`, until `visitor` returns false. It reads only the index.
  public void forEach(KeyRange range, KeyNumber number, LongPredicate visitor) {
    state.forEach(range, number, visitor);
  }

  KvState state() {
    return state;
  }

  /// HashKV. Reads all of history: for a worker, not for a loop.
  ///
  /// @param revision 0 for the current one
  public KvHash hashByRevision(long revision) throws CorruptionException {
    return state.hash(revision);
  }

  /// Events of the revisions `from` to `to`, both included, in order.
  ///
  /// @param to cut to the current revision
  /// @param rowsMax how many changes to look at before returning; the revision it falls into is finished
  /// @param wanted which keys; null for all
  /// @throws dev.kvorum.api.EtcdException `COMPACTED` when `from` is below the compacted revision
  public EventBatch events(long from, long to, int rowsMax, @Nullable Predicate<Bytes> wanted)
      throws CorruptionException {
    return state.events(from, to, rowsMax, wanted);
  }

  /// Receives changes one by one.
  @FunctionalInterface
  public interface ChangeVisitor {
    /// @return whether to go on
    boolean visit(Event event) throws CorruptionException;
  }

  /// Visits the changes from `from` to the end of the revision `to` in order, without keeping them in memory.
  ///
  /// @throws dev.kvorum.api.EtcdException `COMPACTED` when `from` is below the compacted revision
  public void forEachChange(Revision from, long to, ChangeVisitor visitor) throws CorruptionException {
    state.forEachChange(from, to, visitor);
  }

  /// What the key held before `event`; null when it did not exist, or when that was compacted away.
  public byte @Nullable [] previous(Event event) throws CorruptionException {
    long before = event.main() - 1;
    if (before < state.compactRevision() || event.isCreate() || before <= 0) {
      return null;
    }
    return state.get(event.key().array(), before);
  }
}
