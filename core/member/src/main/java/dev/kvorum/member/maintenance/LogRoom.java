package dev.kvorum.member.maintenance;

import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/// Which of the applied entries raft keeps in memory for members that are behind: the newest, up to a number of entries
/// and a number of bytes. Whoever is further behind is sent a snapshot. Owned by the apply loop.
final class LogRoom {
  /// How finely bytes are told apart.
  private static final int PARTS = 16;

  private final long entriesMax;
  private final long pruneEvery;
  private final LongSupplier bytesMax;
  private final LongSupplier heldBytesMax;
  private final ArrayDeque<Mark> marks = new ArrayDeque<>();
  private long total;
  private long prunedAt;
  private long totalAtPrune;

  /// Up to entry `index`, `total` bytes had been applied.
  private record Mark(long index, long total) {}

  /// @param pruneEvery so many entries applied, or sooner if they are large
  /// @param bytesMax may change
  /// @param heldBytesMax the limit instead, while a member is being sent a snapshot
  LogRoom(long entriesMax, long pruneEvery, LongSupplier bytesMax, LongSupplier heldBytesMax, long startIndex) {
    this.heldBytesMax = heldBytesMax;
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

  /// Whether enough has come since the last pruning.
  boolean isDue(long index) {
    return index - prunedAt >= pruneEvery || total - totalAtPrune >= bytesMax.getAsLong() / PARTS;
  }

  /// The last entry that need not be kept, 0 when all are to be.
  ///
  /// @param held whether somebody is being brought up to date, who needs what comes meanwhile: more is kept then, but
  ///     not without end
  long prune(long index, boolean held) {
    prunedAt = index;
    totalAtPrune = total;
    long to = held ? 0 : Math.max(0, index - entriesMax);
    long most = held ? heldBytesMax.getAsLong() : bytesMax.getAsLong();
    while (!marks.isEmpty() && total - marks.peek().total() >= most) {
      to = Math.max(to, marks.poll().index());
    }
    return to;
  }

  /// The log begins anew behind a snapshot at `index`.
  void reset(long index) {
    marks.clear();
    prunedAt = index;
    totalAtPrune = total;
  }
}
