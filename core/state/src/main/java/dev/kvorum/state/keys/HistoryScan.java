package dev.kvorum.state.keys;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.InvariantViolation;
import dev.kvorum.state.backend.KeepCheck;
import java.util.Arrays;
import java.util.function.Consumer;

/// A bounded read of the records that all members must have, however far each has got with its compactions.
///
/// These are all records above `compactRevision`, and the puts that are in force at `compactRevision`. A tombstone at
/// that revision does not count, because versions of etcd differ in whether they keep it.
///
/// @param to excluded
/// @param compactRevision may be above the view's own
/// @param rowsMax the number of stored rows to read at most, including rows that do not count
/// @param bytesMax the scan ends after the row that reaches this size
public record HistoryScan(Revision from, Revision to, long compactRevision, int rowsMax, long bytesMax) {

  /// @param record the stored `mvccpb.KeyValue`
  public record Row(Revision revision, boolean isTombstone, Bytes record) {
    /// Empty if the record does not parse.
    public Bytes key() {
      try {
        return Bytes.wrap(StoredKv.keyOf(record.array()));
      } catch (InvariantViolation malformed) {
        return Bytes.EMPTY;
      }
    }
  }

  @FunctionalInterface
  public interface RecordVisitor {
    /// @param record has the stored `mvccpb.KeyValue` in its first `length` bytes, until this method returns
    void visit(Revision revision, boolean isTombstone, byte[] record, int length);
  }

  /// As [#visit], with rows that `visitor` may keep.
  public Revision read(KvView view, Consumer<Row> visitor) throws CorruptionException {
    return visit(
        view,
        (revision, isTombstone, record, length) ->
            visitor.accept(new Row(revision, isTombstone, Bytes.wrap(Arrays.copyOf(record, length)))));
  }

  /// Can wait for the disk. It allocates no array for each record, so that a scan causes few collections.
  ///
  /// @return `to`, or the first unread revision if the scan has reached a limit
  /// @throws EtcdException `COMPACTED` if the view is compacted above `compactRevision`
  public Revision visit(KvView view, RecordVisitor visitor) throws CorruptionException {
    if (view.compactRevision() > compactRevision) {
      throw EtcdException.of(EtcdError.COMPACTED);
    }
    KeepCheck keep = view.state().index().keepCheck(compactRevision, false);
    RevisionReader rows = new RevisionReader(view.state(), from.main(), from.sub()).reusingRecords();
    long bytes = 0;
    for (int count = 0; rows.next() && rows.main() <= view.currentRevision(); count++) {
      Revision revision = new Revision(rows.main(), rows.sub());
      if (revision.compareTo(to) >= 0) {
        break;
      }
      if (count == rowsMax || bytes >= bytesMax) {
        return revision;
      }
      bytes += rows.recordLength();
      if (revision.main() > compactRevision || isInForce(rows, keep)) {
        visitor.visit(revision, rows.isTombstone(), rows.record(), rows.recordLength());
      }
    }
    return to;
  }

  private static boolean isInForce(RevisionReader row, KeepCheck keep) {
    try {
      // A restore marks a bumped revision with an empty record, which belongs to no key.
      return row.recordLength() > 0 && keep.isKept(row.record(), row.recordLength(), row.main(), row.sub());
    } catch (InvariantViolation malformed) {
      return true; // so that the damage shows as a difference
    }
  }
}
