package dev.kvorum.state.backend;

import dev.kvorum.env.Invariant;
import org.jspecify.annotations.Nullable;

/// The changes in a [Memtable.Slice], one after another in order of revision. Not thread-safe.
public final class PendingRows {
  private final Memtable.Slice slice;
  private final long toMain;
  private int row;

  private DeletedKeys.@Nullable Walk deleted;
  private int left;

  private long main;
  private int sub;
  private boolean tombstone;
  private byte[] record = new byte[0];

  /// Begins at the first row whose main is at least `fromMain`.
  ///
  /// @param toMain later rows are not touched, because their transaction may be under way
  public PendingRows(Memtable.Slice slice, long fromMain, long toMain) {
    this.toMain = toMain;
    this.slice = slice;
    this.row = slice.ceiling(fromMain, 0) - 1;
  }

  /// Moves on. @return false at the end
  public boolean next() {
    if (deleted != null && nextDeleted(deleted)) {
      return true;
    }
    if (++row >= slice.rows() || slice.main(row) > toMain) {
      return false;
    }
    main = slice.main(row);
    sub = slice.sub(row);
    tombstone = slice.isTombstone(row);
    DeletedKeys many = slice.deleted(row);
    if (many == null) {
      record = slice.record(row);
      return true;
    }
    deleted = many.walk();
    left = many.count();
    return nextDeleted(deleted);
  }

  private boolean nextDeleted(DeletedKeys.Walk walk) {
    if (!walk.next()) {
      Invariant.check(left == 0, "deletions are missing from a revision");
      deleted = null;
      return false;
    }
    left--;
    sub = walk.sub();
    record = walk.record();
    return true;
  }

  public long main() {
    return main;
  }

  public int sub() {
    return sub;
  }

  public boolean isTombstone() {
    return tombstone;
  }

  /// The stored `mvccpb.KeyValue`, read-only.
  public byte[] record() {
    return record;
  }
}
