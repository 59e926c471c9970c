package dev.kvorum.state.keys;

import dev.kvorum.env.Invariant;
import java.util.Comparator;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Filters, sorts and cuts the keys of a range by what the index knows, so that only the returned records are read.
/// With a limit, it holds one key more than the limit. Equal keys stay in key order.
final class Ranking {
  /// No record is smaller.
  private static final int RECORD_BYTES_MIN = 8;
  private static final Comparator<Row> ORDER = Comparator.comparingLong(Row::rank).thenComparingLong(Row::position);

  private final RangeOptions options;
  private final boolean described;
  private final long rowsMax;
  /// The head is the row that comes last.
  private final PriorityQueue<Row> rows = new PriorityQueue<>(ORDER.reversed());
  private long count;
  private long bytes;

  /// @param position in key order
  /// @param description the record without value and lease; null if it is not needed
  @SuppressWarnings("ArrayRecordComponent") // rows are never compared for equality
  private record Row(long rank, long position, long main, int sub, byte @Nullable [] description) {
    int bytes() {
      return description == null ? RECORD_BYTES_MIN : description.length;
    }
  }

  /// @param described as for [Matches]
  Ranking(RangeOptions options, boolean described) {
    this.options = options;
    this.described = described;
    this.rowsMax = options.limit() > 0 && options.limit() < Long.MAX_VALUE ? options.limit() + 1 : Long.MAX_VALUE;
  }

  /// Whether a range looks at all its keys before it is cut, and needs no values for that.
  static boolean suits(RangeOptions options) {
    return options.target() != RangeOptions.SortTarget.VALUE && (options.hasFilters() || !options.isIndexOrder());
  }

  /// @return the first keys in the requested order; null if their records take more than `bytesMax`
  @Nullable Matches choose(IndexView.Walk walk, long rev, long bytesMax) {
    while (walk.nextLive(rev)) {
      count++;
      if (!options.hasFilters() || options.passes(walk.foundMain(), walk.foundCreated())) {
        offer(walk);
      }
      if (bytes > bytesMax) {
        return null;
      }
    }
    Matches matches = new Matches(described);
    rows.stream().sorted(ORDER).forEachOrdered(row -> matches.add(row.main(), row.sub(), row.description()));
    return matches;
  }

  /// The keys in the range, whatever limit and filters leave of them.
  long count() {
    return count;
  }

  private void offer(IndexView.Walk walk) {
    long rank = options.order() == RangeOptions.SortOrder.DESCEND ? -target(walk) : target(walk);
    if (rows.size() == rowsMax) {
      if (rank >= rows.element().rank()) {
        return;
      }
      bytes -= rows.remove().bytes();
    }
    Row row = new Row(rank, count, walk.foundMain(), walk.foundSub(), described ? Matches.describe(walk) : null);
    rows.add(row);
    bytes += row.bytes();
  }

  private long target(IndexView.Walk walk) {
    return switch (options.target()) {
      case KEY -> count;
      case VERSION -> walk.foundVersion();
      case CREATE -> walk.foundCreated();
      case MOD -> walk.foundMain();
      case VALUE -> throw Invariant.unreachable("the index has no values");
    };
  }
}
