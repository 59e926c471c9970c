package dev.kvorum.member.write;

/// How much of this member's proposals may be in Raft during [Contention], in units of [ProposalCost]. Owned by the
/// raft loop.
///
/// What is in Raft cannot be overtaken. So the window is what the log gets done in the *target time*, at its measured
/// rate. The target is three times the *base time*, which is the time to commit a write on a short log. A write needs
/// one base time for the sync in progress, and one for its own. The third is for the work in front of it. So the window
/// grows with slow disks and long distances, and keeps them busy.
///
/// The base time can fall at any moment. It rises only with a write that had few others of this member beside it,
/// because the window would otherwise take its own queue for a slow disk.
final class ProposalWindow {
  static final long OPEN = Long.MAX_VALUE;

  private static final int BASE_TIMES = 3;

  /// The least target is this part of a heartbeat interval. Smaller batches would gain a quiet client little.
  private static final int HEARTBEAT_PARTS = 20;

  private final long sizeMin;
  private final long heartbeatNanos;
  private long size = OPEN;
  private long baseNanos;

  /// One applied proposal. Both times count from its entry into Raft.
  ///
  /// @param passedCost of all entries that this member has applied in that time
  /// @param ownPassedCost of this member's entries among those
  record Sample(long cost, long commitNanos, long appliedNanos, long passedCost, long ownPassedCost) {}

  ProposalWindow(long sizeMin, long heartbeatNanos) {
    this.sizeMin = sizeMin;
    this.heartbeatNanos = heartbeatNanos;
  }

  long size() {
    return size;
  }

  void measure(Sample sample) {
    boolean isLogShort = sample.ownPassedCost() <= 2 * Math.max(sizeMin, sample.cost());
    baseNanos = isLogShort ? sample.commitNanos() : Math.min(baseNanos, sample.commitNanos());
    if (baseNanos >= heartbeatNanos) {
      size = OPEN; // a request has no time for the round trips in which a window grows
      return;
    }
    double targetNanos = Math.max(heartbeatNanos / HEARTBEAT_PARTS, BASE_TIMES * baseNanos);
    long inTarget = (long) (sample.passedCost() * targetNanos / Math.max(1, sample.appliedNanos()));
    size = Math.max(inTarget, sample.appliedNanos() > targetNanos ? sizeMin : size);
  }
}
