package dev.kvorum.state.backend;

import dev.kvorum.bolt.Bucket;
import dev.kvorum.bolt.Cursor;
import dev.kvorum.bolt.WriteTx;
import dev.kvorum.env.CorruptionException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Deletes compacted revisions from the database, in bounded steps. It visits all revisions since the previous
/// compaction, and the older revisions that the key index has marked.
///
/// The last transaction records the compaction as finished, and deletes nothing. The pages of the earlier steps are
/// free by then, so the size in use is already lower when a physical compaction returns.
///
/// After a crash it is begun again from the start: what was deleted is gone, the rest is decided alike.
///
/// Owned by the backend loop. Source: backend-schema §3.2, §9.
public final class RevisionSweep {
  /// A step ends early after so many bytes of records. Commits wait for the step, and the WAL for the step's sync.
  private static final long STEP_BYTES_MAX = 4 << 20;

  /// What a jump to a marked revision counts for: a leaf, its neighbour and a branch are read and written.
  private static final long JUMP_BYTES = 12 << 10;

  private final RevisionMarks marks;
  private final long rev;
  private final boolean endsCompaction;
  private final CrcChain newRows = new CrcChain();
  private final byte[] next = RevisionKey.encode(0, 0);
  private final byte[] key = new byte[RevisionKey.TOMBSTONE_SIZE];
  private List<DeletedRow> deletedOldRows = new ArrayList<>();
  private @Nullable Boolean keepsNothing;
  private long visited;
  private long deleted;
  private boolean finished;

  /// @param marks up to the revision compacted at before
  /// @param endsCompaction false if another sweep has more to delete
  public RevisionSweep(RevisionMarks marks, long rev, boolean endsCompaction) {
    this.marks = marks;
    this.rev = rev;
    this.endsCompaction = endsCompaction;
  }

  /// @param isFull whether it examined a full batch of revisions, or of bytes
  record Step(boolean isFull, boolean hasDeleted) {}

  Step step(WriteTx tx, KeepCheck keep, int scanMax) throws CorruptionException {
    Bucket keys = BatchWriter.bucket(tx, BucketName.KEY);
    keys.fillPercent(BatchWriter.ASCENDING_FILL);
    Cursor cursor = keys.cursor();
    deletedOldRows = new ArrayList<>();
    byte[] record = new byte[0];
    long deletedBefore = deleted;
    int scanned = 0;
    long bytes = 0;
    boolean isFull = false;
    boolean more = cursor.seek(next);
    while (more && !isFull) {
      int length = readKey(cursor, tx);
      long main = RevisionKey.main(key);
      if (main > rev) {
        break;
      }
      int recordLength = cursor.valueLength();
      bytes += recordLength; // also of a row that is passed over, because it may share a page with a deleted one
      if (marks.skip(main, RevisionKey.sub(key), next)) {
        bytes += JUMP_BYTES;
        more = cursor.seek(next);
      } else {
        record = record.length < recordLength ? new byte[recordLength] : record;
        cursor.copyValue(record, 0);
        if (!visit(length, record, recordLength, keep)) {
          cursor.delete();
          deleted++;
        }
        scanned++;
        more = cursor.next();
      }
      isFull = scanned == scanMax || bytes >= STEP_BYTES_MAX;
    }
    if (!isFull && deleted == deletedBefore) {
      finish(tx);
    }
    return new Step(isFull, deleted > deletedBefore);
  }

  /// @return whether the row is kept
  private boolean visit(int keyLength, byte[] record, int recordLength, KeepCheck keep) {
    long main = RevisionKey.main(key);
    int sub = RevisionKey.sub(key);
    RevisionKey.write(next, main, sub + 1);
    visited++;
    boolean isKept = keep.isKept(record, recordLength, main, sub);
    boolean isOld = main <= marks.last();
    // If no revision is kept at all, etcd hashes the old rows too, except a tombstone at the compaction before.
    boolean isLastTombstone = main == marks.last() && keyLength == RevisionKey.TOMBSTONE_SIZE;
    if (!isOld || (!isKept && !isLastTombstone && keepsNothing(keep))) {
      newRows.add(key, keyLength);
      newRows.add(record, recordLength);
    }
    if (isOld && !isKept) {
      CrcChain row = new CrcChain();
      row.add(key, keyLength);
      row.add(record, recordLength);
      deletedOldRows.add(new DeletedRow(main, sub, row.value(), keyLength + recordLength));
    }
    return isKept;
  }

  private boolean keepsNothing(KeepCheck keep) {
    if (keepsNothing == null) {
      keepsNothing = !keep.keepsAnything();
    }
    return keepsNothing;
  }

  private int readKey(Cursor cursor, WriteTx tx) throws CorruptionException {
    int length = cursor.keyLength();
    if (length == RevisionKey.SIZE || length == RevisionKey.TOMBSTONE_SIZE) {
      cursor.copyKey(key, 0);
      if (RevisionKey.isValid(key, length)) {
        return length;
      }
    }
    throw new CorruptionException(tx.bolt().path(), 0, "the key bucket has a key that is no revision");
  }

  private void finish(WriteTx tx) throws CorruptionException {
    if (endsCompaction) {
      BatchWriter.bucket(tx, BucketName.META).put(MetaKey.FINISHED_COMPACT_REV.array(), RevisionKey.encode(rev, 0));
    }
    finished = true;
  }

  /// Whether the last step was the last.
  public boolean isFinished() {
    return finished;
  }

  /// Revisions read so far.
  public long visited() {
    return visited;
  }

  /// Revisions deleted so far.
  public long deleted() {
    return deleted;
  }

  /// The rows up to the compaction before that the last step has deleted, in order.
  public List<DeletedRow> deletedOldRows() {
    return deletedOldRows;
  }

  /// The end of the compaction's hash, once finished: all of it but the old rows that are kept.
  public CrcChain newRows() {
    return newRows;
  }
}
