package dev.kvorum.state.backend;

import java.util.BitSet;

/// The revisions that a [RevisionSweep] visits: all above `last`, and the marked ones up to it. In a long history, one
/// mark stands for several adjacent revisions, so that the memory is bounded.
public final class RevisionMarks {
  private final long last;
  private final int shift;
  private final BitSet marks = new BitSet();

  /// @param last -1 to visit all revisions
  /// @param bitsMax at least 1
  public RevisionMarks(long last, int bitsMax) {
    this.last = last;
    this.shift = Long.SIZE - Long.numberOfLeadingZeros(Math.max(0, last) / bitsMax);
  }

  public long last() {
    return last;
  }

  /// @param main at most [#last]
  public void mark(long main) {
    marks.set((int) (main >>> shift));
  }

  /// The first revision to visit, from `main` on.
  long next(long main) {
    if (main > last) {
      return main;
    }
    int bit = marks.nextSetBit((int) (main >>> shift));
    return bit < 0 ? last + 1 : Math.max(main, (long) bit << shift);
  }
}
