package dev.kvorum.member.consensus;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.apply.Waiters;
import dev.kvorum.raft.RawNode;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Ends the wait for proposals that an earlier leader has got, and that the new leader's log does not bring. Owned by
/// the raft loop.
///
/// Their outcome is unknown, and they are never sent again. An old leader that is only silent can return and pass them
/// on, so they end early only if its process has ended, or if it is this member. Even then they get an election timeout
/// after the new leader's first commit, and the time to apply what has come.
final class InterruptedProposals {
  private final RawNode node;
  private final Waiters waiters;
  private final int electionTicks;
  /// By the ID of a proposal, the leader that has got it.
  private final Map<Long, Long> leaders = new LinkedHashMap<>();
  /// The members whose process has ended since they last led.
  private final Set<Long> ended = new HashSet<>();
  private int ticksWithLeader;
  /// The end of the log when the election timeout was over.
  private long lastIndex;

  InterruptedProposals(RawNode node, Waiters waiters, int electionTicks) {
    this.node = node;
    this.waiters = waiters;
    this.electionTicks = electionTicks;
  }

  void ended(long member) {
    ended.add(member);
  }

  /// @param sent the IDs of the proposals that `oldLeader` has got
  void leaderChanged(List<Long> sent, long oldLeader) {
    sent.forEach(id -> leaders.put(id, oldLeader));
    ended.remove(node.lead());
    ticksWithLeader = 0;
  }

  void tick(long appliedTerm) {
    leaders.keySet().removeIf(id -> !waiters.isParked(id));
    if (leaders.isEmpty() || node.lead() == 0 || appliedTerm != node.term()) {
      return;
    }
    if (++ticksWithLeader <= electionTicks) {
      lastIndex = node.lastIndex();
    } else if (node.applied() >= lastIndex) {
      leaders.forEach(this::refuseIfLost);
    }
  }

  private void refuseIfLost(long id, long oldLeader) {
    if (oldLeader == node.id() || ended.contains(oldLeader)) {
      waiters.refuse(id, EtcdException.of(EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL));
    }
  }
}
