package dev.kvorum.state.backend;

import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// The records that a [RevisionSweep] visits: all above the revision `last`, and the marked ones up to it.
///
/// A few marks are exact. Beyond that, a mark stands for its whole transaction, and in a long history for several
/// adjacent revisions, so that the memory is bounded. All marks are set before the first call of [#skip].
public final class RevisionMarks {
  private static final int SUB_BITS = 20;
  private static final int SUB_MAX = (1 << SUB_BITS) - 1;
  private static final int BITS_PER_EXACT_MARK = 4 * Long.SIZE;

  private final long last;
  private final int shift;
  private final BitSet marks = new BitSet();
  private final int exactMax;
  /// The marked records, as [#pack] gives them. Null once a mark has not fitted.
  private long @Nullable [] exact;
  private int exactCount;
  private boolean isSorted;

  /// @param last -1 to visit all revisions
  /// @param bitsMax at least 1; the exact marks take a quarter as much memory again
  public RevisionMarks(long last, int bitsMax) {
    this.last = last;
    this.shift = Long.SIZE - Long.numberOfLeadingZeros(Math.max(0, last) / bitsMax);
    this.exactMax = bitsMax / BITS_PER_EXACT_MARK;
    this.exact = last < Long.MAX_VALUE >> SUB_BITS ? new long[0] : null;
  }

  public long last() {
    return last;
  }

  /// @param main at most [#last]
  public void mark(long main, int sub) {
    marks.set((int) (main >>> shift));
    if (exact == null || exactCount == exactMax || sub >= SUB_MAX) {
      exact = null;
      return;
    }
    if (exactCount == exact.length) {
      exact = Arrays.copyOf(exact, Math.min(exactMax, 2 * exactCount + 16));
    }
    exact[exactCount++] = pack(main, sub);
  }

  private static long pack(long main, int sub) {
    return main << SUB_BITS | Math.min(sub, SUB_MAX);
  }

  /// Returns false if the record is to be visited. Otherwise writes the key of the next one to visit into `next`.
  boolean skip(long main, int sub, byte[] next) {
    if (main > last) {
      return false;
    }
    if (exact == null) {
      int bit = marks.nextSetBit((int) (main >>> shift));
      long wanted = bit < 0 ? last + 1 : (long) bit << shift;
      if (wanted > main) {
        RevisionKey.write(next, wanted, 0);
      }
      return wanted > main;
    }
    if (!isSorted) {
      Arrays.sort(exact, 0, exactCount);
      isSorted = true;
    }
    int at = Arrays.binarySearch(exact, 0, exactCount, pack(main, sub));
    if (at < 0) {
      long wanted = ~at < exactCount ? exact[~at] : pack(last + 1, 0);
      RevisionKey.write(next, wanted >> SUB_BITS, (int) wanted & SUB_MAX);
    }
    return at < 0;
  }
}
