package dev.kvorum.state.keys;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.InvariantViolation;
import dev.kvorum.state.backend.KeepCheck;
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

  /// Can wait for the disk.
  ///
  /// @return `to`, or the first unread revision if the scan has reached a limit
  /// @throws EtcdException `COMPACTED` if the view is compacted above `compactRevision`
  public Revision read(KvView view, Consumer<Row> visitor) throws CorruptionException {
    if (view.compactRevision() > compactRevision) {
      throw EtcdException.of(EtcdError.COMPACTED);
    }
    KeepCheck keep = view.state().index().keepCheck(compactRevision, false);
    RevisionReader rows = new RevisionReader(view.state(), from.main(), from.sub());
    long bytes = 0;
    for (int count = 0; rows.next() && rows.main() <= view.currentRevision(); count++) {
      Revision revision = new Revision(rows.main(), rows.sub());
      if (revision.compareTo(to) >= 0) {
        break;
      }
      if (count == rowsMax || bytes >= bytesMax) {
        return revision;
      }
      bytes += rows.record().length;
      if (revision.main() > compactRevision || isInForce(rows, keep)) {
        visitor.accept(new Row(revision, rows.isTombstone(), Bytes.wrap(rows.record())));
      }
    }
    return to;
  }

  private static boolean isInForce(RevisionReader row, KeepCheck keep) {
    try {
      // A restore marks a bumped revision with an empty record, which belongs to no key.
      return row.record().length > 0 && keep.isKept(row.record(), row.record().length, row.main(), row.sub());
    } catch (InvariantViolation malformed) {
      return true; // so that the damage shows as a difference
    }
  }
}
