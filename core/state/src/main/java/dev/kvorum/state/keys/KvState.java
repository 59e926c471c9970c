package dev.kvorum.state.keys;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.bolt.Cursor;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.state.backend.KeepCheck;
import dev.kvorum.state.backend.Memtable;
import dev.kvorum.state.backend.RevisionHasher;
import dev.kvorum.state.backend.RevisionKey;
import dev.kvorum.state.backend.SharedRead;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The whole key space at one moment: the index, the values not yet in bolt, bolt, and how far history reaches.
///
/// Immutable, and readable by any thread as long as someone holds `read`. It does not hold it itself: [KvView] does,
/// for readers; the apply loop looks through one of these within a transaction and needs no holding.
///
/// @param pending values not in `read`, oldest first
/// @param indexIsAhead whether the index has changes of the next revision already, none of which this state has: reads
///     must then name the revision explicitly
/// @param compactRevision history below it is gone; -1 when nothing was ever compacted
record KvState(
    IndexView index,
    boolean indexIsAhead,
    Memtable.Slice[] pending,
    SharedRead read,
    long currentRevision,
    long compactRevision,
    CompactionHashes hashes) {

  private static final int AT_HAND_MAX = 32;
  private static final int BATCH_KEYS_MIN = 16;
  private static final int BATCH_KEYS_MAX = 65_536;

  /// @throws EtcdException when `revision` is gone or not yet there
  /// @return the revision meant
  long resolve(long revision) {
    if (revision > currentRevision) {
      throw EtcdException.of(EtcdError.FUTURE_REV);
    }
    long rev = revision <= 0 ? currentRevision : revision;
    if (rev < compactRevision) {
      throw EtcdException.of(EtcdError.COMPACTED);
    }
    return rev;
  }

  /// Refuses what a txn's range at `revision` would be refused for, where only 0 means the latest.
  void check(long revision) {
    if (revision > currentRevision) {
      throw EtcdException.of(EtcdError.FUTURE_REV);
    }
    if (revision < compactRevision) {
      throw EtcdException.of(EtcdError.COMPACTED);
    }
  }

  /// `rev` as the index is to be asked for it.
  long forIndex(long rev) {
    return rev == currentRevision && !indexIsAhead ? IndexView.LATEST : rev;
  }

  byte @Nullable [] get(byte[] key, long revision) throws CorruptionException {
    return at(key, resolve(revision));
  }

  /// @param rev within history
  byte @Nullable [] at(byte[] key, long rev) throws CorruptionException {
    KeyEntry entry = index.find(key);
    if (entry == null) {
      return null;
    }
    int at = entry.liveAt(rev);
    return at < 0 ? null : record(entry.mainAt(at), entry.subAt(at));
  }

  /// Whether the records of `range` can be read without waiting for the disk. False, without a check, if more than
  /// [#AT_HAND_MAX] of them are in the file.
  boolean isAtHand(KeyRange range, long revision) throws CorruptionException {
    if (revision > currentRevision || revision > 0 && revision < compactRevision) {
      return true; // the read will fail without touching the disk
    }
    long rev = forIndex(resolve(revision));
    long firstPending = pending.length == 0 ? Long.MAX_VALUE : pending[0].firstMain();
    IndexView.Walk walk = index.walk(range);
    int asked = 0;
    while (walk.nextLive(rev)) {
      if (walk.foundMain() < firstPending
          && (++asked > AT_HAND_MAX || !read.keys().isAtHand(RevisionKey.encode(walk.foundMain(), walk.foundSub())))) {
        return false;
      }
    }
    return true;
  }

  long count(KeyRange range, long revision) {
    return index.count(range, forIndex(resolve(revision)));
  }

  RangeResult range(KeyRange range, RangeOptions options) throws CorruptionException {
    return Objects.requireNonNull(rangeWithin(range, options, Long.MAX_VALUE));
  }

  /// Null when the records take more than `bytesMax`.
  @Nullable RangeResult rangeWithin(KeyRange range, RangeOptions options, long bytesMax) throws CorruptionException {
    return RangeQuery.run(this, range, options, bytesMax);
  }

  /// Records are fetched in batches, which is faster. The batches grow, so a visitor that stops early costs little.
  void forEach(KeyRange range, Predicate<byte[]> visitor) throws CorruptionException {
    long rev = forIndex(currentRevision);
    IndexView.Walk walk = index.walk(range);
    boolean more = walk.nextLive(rev) && visitor.test(record(walk.foundMain(), walk.foundSub())) && !range.isSingle();
    for (int size = BATCH_KEYS_MIN; more; size = Math.min(4 * size, BATCH_KEYS_MAX)) {
      Matches batch = new Matches(false);
      while (batch.count() < size && walk.nextLive(rev)) {
        batch.add(walk);
      }
      more = new RecordFetch(this).each(batch, visitor) && batch.count() == size;
    }
  }

  void forEach(KeyRange range, KeyNumber number, LongPredicate visitor) {
    long rev = forIndex(currentRevision);
    IndexView.Walk walk = index.walk(range);
    boolean more = true;
    while (more && walk.nextLive(rev)) {
      more = visitor.test(number.of(walk));
    }
  }

  /// The record of a put that the index knows.
  byte[] record(long main, int sub) throws CorruptionException {
    for (int i = pending.length - 1; i >= 0; i--) {
      if (main >= pending[i].firstMain()) {
        return pending[i].find(main, sub);
      }
    }
    return RevisionReader.read(read, main, sub);
  }

  KvHash hash(long revision) throws CorruptionException {
    KvHash ofCompaction = hashes.compute(revision, this);
    if (ofCompaction != null) {
      return ofCompaction;
    }
    if (revision > 0 && revision < compactRevision) {
      throw EtcdException.of(EtcdError.COMPACTED);
    }
    if (revision > currentRevision) {
      throw EtcdException.of(EtcdError.FUTURE_REV);
    }
    long rev = revision == 0 ? currentRevision : revision;
    RevisionHasher hasher = new RevisionHasher(compactRevision, rev);
    KeepCheck keep = index.keepCheck(rev, false);
    if (rev > 0 && compactRevision > 0 && !keep.keepsAnything()) {
      // etcd hashes every row then. Members agree only on the rows that the finished compaction leaves.
      keep = index.keepCheck(compactRevision, true)::isKept;
    }
    RevisionReader rows = new RevisionReader(this, 0);
    while (rows.next() && rows.main() <= rev) {
      hasher.add(rows.key(), rows.keyLength(), rows.record(), keep);
    }
    return new KvHash(hasher.hash(), compactRevision, rev);
  }

  /// Events of the revisions `from` to `to` (both included) of the keys that `wanted` accepts.
  EventBatch events(long from, long to, int rowsMax, @Nullable Predicate<Bytes> wanted) throws CorruptionException {
    requireHistory(from);
    long last = Math.min(to, currentRevision);
    List<Event> events = new ArrayList<>();
    RevisionReader rows = new RevisionReader(this, from);
    long revision = -1;
    for (int seen = 0; rows.next() && rows.main() <= last; seen++) {
      if (rows.main() != revision && seen >= rowsMax) {
        return new EventBatch(events, rows.main());
      }
      revision = rows.main();
      Event event = Event.of(rows.record(), rows.main(), rows.sub(), rows.isTombstone());
      if (wanted == null || wanted.test(event.key())) {
        events.add(event);
      }
    }
    return new EventBatch(events, Math.max(from, last + 1));
  }

  void forEachChange(Revision from, long to, KvView.ChangeVisitor visitor) throws CorruptionException {
    requireHistory(from.main());
    long last = Math.min(to, currentRevision);
    RevisionReader rows = new RevisionReader(this, from.main(), from.sub());
    boolean more = true;
    while (more && rows.next() && rows.main() <= last) {
      more = visitor.visit(Event.of(rows.record(), rows.main(), rows.sub(), rows.isTombstone()));
    }
  }

  private void requireHistory(long from) {
    if (from < compactRevision) {
      throw EtcdException.of(EtcdError.COMPACTED);
    }
  }

  Cursor cursor() {
    return read.keys().cursor();
  }
}
