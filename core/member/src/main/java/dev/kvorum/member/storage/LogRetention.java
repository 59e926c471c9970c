package dev.kvorum.member.storage;

import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/// Limits the applied entries that Raft keeps in memory for slow followers, by count and by bytes. A follower that
/// needs older entries gets them from the WAL, or gets a snapshot. Owned by the apply loop.
final class LogRetention {
  /// The byte limit is tracked in this many parts.
  private static final int PARTS = 16;

  private final long entriesMax;
  private final long pruneEvery;
  private final LongSupplier bytesMax;
  private final ArrayDeque<Mark> marks = new ArrayDeque<>();
  private long total;
  private long prunedAt;
  private long totalAtPrune;

  /// Up to entry `index`, `total` bytes had been applied.
  private record Mark(long index, long total) {}

  /// @param pruneEvery so many entries applied, or sooner if they are large
  /// @param bytesMax may change
  LogRetention(long entriesMax, long pruneEvery, LongSupplier bytesMax, long startIndex) {
    this.entriesMax = entriesMax;
    this.pruneEvery = pruneEvery;
    this.bytesMax = bytesMax;
    this.prunedAt = startIndex;
  }

  /// Everything up to `index` is applied, `bytes` of it since the last call.
  void applied(long index, long bytes) {
    total += bytes;
    Mark last = marks.peekLast();
    if (total - (last == null ? 0 : last.total()) >= bytesMax.getAsLong() / PARTS) {
      marks.add(new Mark(index, total));
    }
  }

  /// Whether enough entries were applied since the last pruning.
  boolean isDue(long index) {
    return index - prunedAt >= pruneEvery || total - totalAtPrune >= bytesMax.getAsLong() / PARTS;
  }

  /// The last entry that may be dropped; 0 to keep all.
  long prune(long index) {
    prunedAt = index;
    totalAtPrune = total;
    long to = Math.max(0, index - entriesMax);
    long most = bytesMax.getAsLong();
    while (!marks.isEmpty() && total - marks.peek().total() >= most) {
      to = Math.max(to, marks.poll().index());
    }
    return to;
  }

  /// The log restarts after a snapshot at `index`.
  void reset(long index) {
    marks.clear();
    prunedAt = index;
    totalAtPrune = total;
  }
}
