package dev.kvorum.member.consensus;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.apply.Waiters;
import dev.kvorum.raft.RawNode;
import java.util.ArrayList;
import java.util.List;

/// Ends the wait for proposals that an earlier leader has got, and that the new leader's log does not bring. Owned by
/// the raft loop.
///
/// Their outcome is unknown, and they are never sent again: the old leader may still pass them on, as it does after a
/// transfer. So they get an election timeout after the new leader's first commit, and the time to apply what has come.
final class InterruptedProposals {
  private final RawNode node;
  private final Waiters waiters;
  private final int electionTicks;
  private final List<Long> ids = new ArrayList<>();
  /// Of the newest of them. A leader that is heard again in that term has not failed.
  private long sentTerm;
  private int ticksWithLeader;

  /// The end of the log when the election timeout was over.
  private long lastIndex;

  InterruptedProposals(RawNode node, Waiters waiters, int electionTicks) {
    this.node = node;
    this.waiters = waiters;
    this.electionTicks = electionTicks;
  }

  /// @param sent the IDs of the proposals that were in Raft in `term`
  void leaderChanged(List<Long> sent, long term) {
    if (ids.addAll(sent)) {
      sentTerm = term;
    }
    ticksWithLeader = 0;
  }

  void tick(long appliedTerm) {
    ids.removeIf(id -> !waiters.isParked(id));
    if (ids.isEmpty() || node.lead() == 0 || node.term() == sentTerm || appliedTerm != node.term()) {
      return;
    }
    if (++ticksWithLeader <= electionTicks) {
      lastIndex = node.lastIndex();
    } else if (node.applied() >= lastIndex) {
      ids.forEach(id -> waiters.refuse(id, EtcdException.of(EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL)));
    }
  }
}
