package dev.kvorum.state.keys;

import dev.kvorum.env.Invariant;
import dev.kvorum.state.backend.DeletedKeys;
import org.jspecify.annotations.Nullable;

/// The deletions of one operation, read from the index so that they need no memory of their own.
///
/// They are the keys of `range` that were deleted at `main` with one of the subs. It uses the index as of the end of
/// the transaction, so that no older index stays in memory.
final class DeletedRange implements DeletedKeys {
  private final KeyRange range;
  private final long main;
  private final int firstSub;
  private final int count;
  private @Nullable IndexView index;

  DeletedRange(KeyRange range, long main, int firstSub, int count) {
    this.range = range;
    this.main = main;
    this.firstSub = firstSub;
    this.count = count;
  }

  /// Must be called before the range is published.
  void ended(IndexView after) {
    index = after;
  }

  @Override
  public int count() {
    return count;
  }

  @Override
  public Walk walk() {
    if (index == null) {
      throw Invariant.unreachable("deletions are asked for in the middle of their transaction");
    }
    IndexView.Walk all = index.walk(range);
    return new Walk() {
      private int sub;

      @Override
      public boolean next() {
        while (all.next()) {
          sub = all.deletedAt(main, firstSub, firstSub + count);
          if (sub >= 0) {
            return true;
          }
        }
        return false;
      }

      @Override
      public int sub() {
        return sub;
      }

      @Override
      public byte[] record() {
        return StoredKv.encodeTombstone(all.key());
      }
    };
  }
}
