package dev.kvorum.state.keys;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.bolt.Cursor;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.backend.BucketName;
import dev.kvorum.state.backend.KeepCheck;
import dev.kvorum.state.backend.MetaKey;
import dev.kvorum.state.backend.RevisionKey;
import dev.kvorum.state.backend.RevisionMarks;
import dev.kvorum.state.backend.RevisionSweep;
import java.io.IOException;
import java.util.Objects;

/// Compacts a database that no member is using, and whose index need not fit into the memory. It reads the records
/// twice for each [KeySlice]. If it is interrupted, another run or a member's start finishes the compaction.
public final class OfflineCompaction {
  private static final int STEP_REVISIONS = 100_000;

  private OfflineCompaction() {}

  /// The store's current revision.
  public static long newestRevision(Backend backend) throws CorruptionException {
    Cursor cursor = backend.read().keys().cursor();
    byte[] last = cursor.last() ? cursor.key() : RevisionKey.encode(0, 0);
    if (!RevisionKey.isValid(last, last.length)) {
      throw new CorruptionException(backend.file(), 0, "the key bucket has a key that is no revision");
    }
    return Math.max(RevisionKey.main(last), Restore.compactedRevision(backend));
  }

  /// @param workBytes about how much memory it may use
  /// @return the number of deleted revisions
  /// @throws EtcdException `COMPACTED` or `FUTURE_REV`
  public static long run(Backend backend, long revision, long workBytes) throws IOException {
    if (revision < Restore.compactedRevision(backend)) {
      throw EtcdException.of(EtcdError.COMPACTED);
    }
    if (revision > newestRevision(backend)) {
      throw EtcdException.of(EtcdError.FUTURE_REV);
    }
    backend.batch().put(BucketName.META, MetaKey.SCHEDULED_COMPACT_REV, Bytes.wrap(RevisionKey.encode(revision, 0)));
    backend.committed(backend.write(backend.take()));
    long deleted = 0;
    byte[] start = new byte[0];
    while (start != null) {
      KeySlice slice = KeySlice.read(backend, start, revision, workBytes);
      start = slice.end();
      RevisionSweep sweep = new RevisionSweep(new RevisionMarks(-1, 1), revision, start == null);
      KeepCheck inSlice = slice.view().keepCheck(revision, true);
      KeepCheck keep =
          (record, length, main, sub) ->
              !slice.covers(StoredKv.keyOf(record, length)) || inSlice.isKept(record, length, main, sub);
      while (!sweep.isFinished()) {
        backend.committed(Objects.requireNonNull(backend.compact(sweep, keep, STEP_REVISIONS)));
      }
      deleted += sweep.deleted();
    }
    return deleted;
  }
}
