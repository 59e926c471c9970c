package dev.kvorum.state.keys;

import dev.kvorum.env.CorruptionException;
import dev.kvorum.state.backend.BucketName;
import dev.kvorum.state.backend.CrcChain;
import dev.kvorum.state.backend.DeletedRow;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// etcd's hashes of the last ten compactions. Immutable, except that it keeps a hash once it is computed.
///
/// A hash covers the *old* rows, which are up to the compaction before and are kept, and then all *new* rows. The
/// compaction reads the new ones anyway. The old ones can be the whole database, so they are read only when the hash is
/// asked for. A later compaction may have deleted some by then, and leaves their CRCs here.
final class CompactionHashes {
  static final CompactionHashes NONE = new CompactionHashes(List.of(), List.of(), 0);

  /// So many deleted rows are kept, or more in a store with many keys. Beyond that, the oldest hashes that nobody has
  /// asked for are given up.
  static final int DELETED_ROWS_MIN = 50_000;

  private static final int KEYS_PER_DELETED_ROW = 8;
  private static final int HASHES_MAX = 10;

  /// Oldest first.
  private final List<Hash> hashes;

  /// Oldest first.
  private final List<Deletion> deletions;

  private final long deletedRows;

  private static final class Hash {
    final long previous;
    final long revision;
    final int newCrc;
    final long newLength;
    volatile @Nullable KvHash value;

    Hash(long previous, long revision, CrcChain newRows) {
      this.previous = previous;
      this.revision = revision;
      this.newCrc = newRows.value();
      this.newLength = newRows.length();
    }

    KvHash complete(CrcChain oldRows) {
      oldRows.add(newCrc, newLength);
      KvHash whole = new KvHash(oldRows.value(), previous, revision);
      value = whole;
      return whole;
    }
  }

  /// The rows that one step of the compaction at `revision` has deleted.
  private record Deletion(long revision, List<DeletedRow> rows) {}

  private CompactionHashes(List<Hash> hashes, List<Deletion> deletions, long deletedRows) {
    this.hashes = hashes;
    this.deletions = deletions;
    this.deletedRows = deletedRows;
  }

  CompactionHashes withFinished(long previous, long revision, CrcChain newRows) {
    Hash hash = new Hash(previous, revision, newRows);
    if (previous < 0) {
      hash.complete(beginning());
    }
    List<Hash> more = new ArrayList<>(hashes);
    more.add(hash);
    return of(more.subList(Math.max(0, more.size() - HASHES_MAX), more.size()), deletions);
  }

  CompactionHashes withDeleted(long revision, List<DeletedRow> rows, int keyCount) {
    int rowsMax = Math.max(DELETED_ROWS_MIN, keyCount / KEYS_PER_DELETED_ROW);
    long last = unknown(hashes).mapToLong(hash -> hash.previous).max().orElse(-1);
    List<DeletedRow> needed = rows.stream().filter(row -> row.main() <= last).toList();
    if (needed.isEmpty()) {
      return this;
    }
    List<Deletion> more = new ArrayList<>(deletions);
    more.add(new Deletion(revision, needed));
    CompactionHashes result = of(hashes, more);
    while (result.deletedRows > rowsMax) {
      List<Hash> fewer = new ArrayList<>(result.hashes);
      unknown(fewer).findFirst().ifPresent(fewer::remove);
      result = of(fewer, result.deletions);
    }
    return result;
  }

  private static CompactionHashes of(List<Hash> hashes, List<Deletion> deletions) {
    long oldest = unknown(hashes).mapToLong(hash -> hash.revision).min().orElse(Long.MAX_VALUE);
    List<Deletion> needed = deletions.stream().filter(deletion -> deletion.revision() > oldest).toList();
    return new CompactionHashes(List.copyOf(hashes), needed, needed.stream().mapToLong(d -> d.rows().size()).sum());
  }

  private static Stream<Hash> unknown(List<Hash> hashes) {
    return hashes.stream().filter(hash -> hash.value == null);
  }

  List<Long> revisions() {
    return hashes.stream().map(hash -> hash.revision).toList();
  }

  /// The hash of the compaction at `revision` if it is computed already.
  @Nullable KvHash known(long revision) {
    Hash hash = find(revision);
    return hash == null ? null : hash.value;
  }

  /// The hash of the compaction at `revision`; null if there is none.
  ///
  /// @param state the one that this object belongs to
  @Nullable KvHash compute(long revision, KvState state) throws CorruptionException {
    Hash hash = find(revision);
    if (hash == null) {
      return null;
    }
    KvHash value = hash.value;
    return value != null ? value : hash.complete(oldRows(hash, state));
  }

  private @Nullable Hash find(long revision) {
    return hashes.stream().filter(hash -> hash.revision == revision).findFirst().orElse(null);
  }

  private CrcChain oldRows(Hash hash, KvState state) throws CorruptionException {
    Iterator<DeletedRow> deleted =
        deletions.stream()
            .filter(deletion -> deletion.revision() > hash.revision)
            .flatMap(deletion -> deletion.rows().stream())
            .filter(row -> row.main() <= hash.previous)
            .sorted(Comparator.comparingLong(DeletedRow::main).thenComparingInt(DeletedRow::sub))
            .iterator();
    DeletedRow gone = deleted.hasNext() ? deleted.next() : null;
    RevisionReader stored = new RevisionReader(state, 0).reusingRecords();
    boolean isStored = stored.next() && stored.main() <= hash.previous;
    CrcChain chain = beginning();
    while (isStored || gone != null) {
      if (gone != null && (!isStored || Revision.compare(gone.main(), gone.sub(), stored.main(), stored.sub()) < 0)) {
        chain.add(gone.crc(), gone.length());
        gone = deleted.hasNext() ? deleted.next() : null;
      } else {
        chain.add(stored.key(), stored.keyLength());
        chain.add(stored.record(), stored.recordLength());
        isStored = stored.next() && stored.main() <= hash.previous;
      }
    }
    return chain;
  }

  private static CrcChain beginning() {
    CrcChain chain = new CrcChain();
    byte[] name = BucketName.KEY.text().getBytes(StandardCharsets.UTF_8);
    chain.add(name, name.length);
    return chain;
  }
}
