package dev.kvorum.member.consensus;

import java.util.ArrayDeque;
import java.util.Deque;

/// Notices that this member stays far behind the others. It measures the lag in time, as a watch experiences it. Owned
/// by the raft loop.
final class ApplyLag {
  /// The member is late if it lacks an entry that another had applied this many election timeouts ago.
  private static final int LATE_ELECTIONS = 4;

  /// It lags when it has been late for this many.
  private static final int LASTING_ELECTIONS = 6;

  private final int electionTicks;
  /// The applied index of the others at each of the last election timeouts, the oldest first.
  private final Deque<Long> samples = new ArrayDeque<>();
  private long othersApplied;
  private long ticks;
  private int lateElections;
  private boolean lags;

  ApplyLag(int electionTicks) {
    this.electionTicks = electionTicks;
  }

  /// True until the member is less than one election timeout behind.
  boolean lags() {
    return lags;
  }

  /// @param othersAppliedNow 0 if it is not known
  void tick(long applied, long othersAppliedNow) {
    othersApplied = Math.max(othersApplied, othersAppliedNow);
    if (lags && applied >= samples.getLast()) {
      lags = false;
      lateElections = 0;
    }
    if (++ticks % electionTicks != 0) {
      return;
    }
    boolean isLate = samples.size() == LATE_ELECTIONS && applied < samples.removeFirst();
    samples.addLast(othersApplied);
    lateElections = isLate ? lateElections + 1 : 0;
    lags |= lateElections > LASTING_ELECTIONS;
  }
}
