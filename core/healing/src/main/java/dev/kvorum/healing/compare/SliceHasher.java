package dev.kvorum.healing.compare;

import com.google.protobuf.ByteString;
import dev.kvorum.api.healingpb.RecordHash;
import dev.kvorum.api.healingpb.SliceHash;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.state.keys.HistoryScan;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.Revision;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// Hashes the records of one slice. Members of all versions must compute the same hash.
final class SliceHasher {
  /// With [#KEY_BYTES_MAX], this keeps a list of records below the 1 MiB that an answer may have.
  static final int ROWS_MAX = 4096;

  private static final int KEY_BYTES_MAX = 200;
  private static final long BYTES_MAX = 4 << 20;

  /// The hasher yields its processor so often in a full slice. Linux would otherwise let a request wait for the end
  /// of the hasher's time slice.
  private static final int YIELDS = 32;

  private final SliceHash.Builder slice = SliceHash.newBuilder();
  private final CRC32C crc = new CRC32C();
  private final boolean listsRecords;
  private long workSinceYield;

  private SliceHasher(boolean listsRecords) {
    this.listsRecords = listsRecords;
  }

  /// Can wait for the disk, and fails as [HistoryScan#visit] does.
  static SliceHash hash(KvView view, RevisionRange range, long compactRevision, boolean listsRecords)
      throws CorruptionException {
    SliceHasher hasher = new SliceHasher(listsRecords);
    Revision end = scan(range, compactRevision).visit(view, hasher::add);
    return hasher.slice.setEnd(RevisionRange.encode(end)).build();
  }

  /// Reads the first slice of `range`.
  static HistoryScan scan(RevisionRange range, long compactRevision) {
    return new HistoryScan(range.from(), range.to(), compactRevision, ROWS_MAX, BYTES_MAX);
  }

  private void add(Revision revision, boolean isTombstone, byte[] record, int length) {
    workSinceYield += Math.max(length, BYTES_MAX / ROWS_MAX);
    if (workSinceYield >= BYTES_MAX / YIELDS) {
      workSinceYield = 0;
      Thread.yield();
    }
    crc.reset();
    crc.update(record, 0, length);
    long hash = crc.getValue() << 1 | (isTombstone ? 1 : 0);
    slice.setHash(mix(mix(mix(slice.getHash(), revision.main()), revision.sub()), hash));
    if (listsRecords) {
      byte[] key = new HistoryScan.Row(revision, isTombstone, Bytes.wrap(Arrays.copyOf(record, length))).key().array();
      slice.addRecords(
          RecordHash.newBuilder()
              .setId(RevisionRange.encode(revision))
              .setHash(hash)
              .setKey(ByteString.copyFrom(key, 0, Math.min(key.length, KEY_BYTES_MAX)))
              .setIsKeyTruncated(key.length > KEY_BYTES_MAX));
    }
  }

  /// A bijection in each argument, so one changed value always changes the hash of the slice.
  private static long mix(long hash, long value) {
    return Long.rotateLeft((hash ^ value) * 0x9E3779B97F4A7C15L, 31);
  }
}
