package dev.kvorum.state.keys;

import dev.kvorum.state.backend.Backend;
import java.io.IOException;

/// Counts the keys of a database that may be too large for the memory of this process. It reads the records once for
/// each [KeySlice].
public final class KeyCensus {
  private static final int BATCH_OPERATIONS_MAX = 10_000;
  private static final int ROW_REVISION_BYTES = 8;
  private static final int LOG_BYTES = 60;
  private static final int LOG_REVISION_BYTES = 13;

  private final Backend backend;
  private final long sliceBytesMax;
  private long revision;
  private long keys;
  private long leasedKeys;
  private long liveBytes;
  private long heapBytes;

  /// @param liveBytes of the present keys and their values
  /// @param heapBytes what a member needs for the index of all revisions, and for the keys of the leases
  public record Result(long revision, long keys, long leasedKeys, long liveBytes, long heapBytes) {}

  @FunctionalInterface
  private interface SliceVisitor {
    /// @return whether the next slice is needed
    boolean visit(KeySlice slice) throws IOException;
  }

  /// @param workBytes about how much memory the census may use
  public KeyCensus(Backend backend, long workBytes) {
    this.backend = backend;
    this.sliceBytesMax = workBytes / 3; // a packed copy of the slice, and its leased keys, take as much again
  }

  /// Call it once.
  ///
  /// @param heapBytesMax the count ends early when [Result#heapBytes] exceeds this
  public Result count(long heapBytesMax) throws IOException {
    forEachSlice(
        slice -> {
          add(slice);
          return heapBytes <= heapBytesMax;
        });
    return new Result(revision, keys, leasedKeys, liveBytes, heapBytes);
  }

  private void add(KeySlice slice) throws IOException {
    LeaseKeys leased = new LeaseKeys();
    for (IndexView.Walk walk = slice.walk(); walk.next(); ) {
      if (walk.isLive() && walk.keyLength() > 0) { // a restore raises the revision with a record that has no key
        keys++;
        liveBytes += walk.keyLength() + walk.entry().valueBytes();
      }
      heapBytes += historyBytes(Math.abs(walk.entry().version()) - 1);
      if (walk.lease() != 0) {
        leased.add(1, walk.key());
      }
    }
    leasedKeys += leased.size();
    heapBytes += KeyIndex.of(slice.walk(), new IndexLimit(Long.MAX_VALUE)).leafBytes() + leased.heapBytes();
  }

  /// About what the older revisions of a key take: one in the key's row, and more in a [RevisionLog].
  private static long historyBytes(long revisions) {
    return revisions <= 1 ? ROW_REVISION_BYTES * revisions : LOG_BYTES + LOG_REVISION_BYTES * revisions;
  }

  /// Deletes all keys that have a lease, and commits that.
  ///
  /// @param main the revision of the deletions, above all others
  public void deleteLeasedKeys(long main) throws IOException {
    forEachSlice(
        slice -> {
          for (IndexView.Walk walk = slice.walk(); walk.next(); ) {
            if (walk.lease() != 0) {
              backend.batch().putKey(main, Math.toIntExact(leasedKeys++), true, StoredKv.encodeTombstone(walk.key()));
            }
            if (backend.batch().opCount() >= BATCH_OPERATIONS_MAX) {
              backend.committed(backend.write(backend.take()));
            }
          }
          return true;
        });
    backend.committed(backend.write(backend.take()));
  }

  private void forEachSlice(SliceVisitor visitor) throws IOException {
    revision = Restore.compactedRevision(backend);
    byte[] start = new byte[0];
    while (start != null) {
      KeySlice slice = KeySlice.read(backend, start, Long.MAX_VALUE, sliceBytesMax);
      revision = Math.max(revision, slice.lastRevision());
      start = visitor.visit(slice) ? slice.end() : null;
    }
  }
}
