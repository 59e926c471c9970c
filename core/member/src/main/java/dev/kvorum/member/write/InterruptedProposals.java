package dev.kvorum.member.write;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.raft.RawNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Ends the wait for proposals that an earlier leader has got, and that the new leader's log does not bring. Owned by
/// the raft loop.
///
/// Their outcome is unknown, and they are never sent again. An old leader that is only silent can return and pass them
/// on, so they end early only if its process has ended, or if it is this member. Even then they get an election timeout
/// after the new leader's first commit, and the time to apply what has come.
final class InterruptedProposals {
  private final RawNode node;
  private final int electionTicks;
  private final List<Proposal> proposals = new ArrayList<>();
  /// The members whose process has ended since they last led.
  private final Set<Long> ended = new HashSet<>();
  private int ticksWithLeader;
  /// The end of the log when the election timeout was over.
  private long lastIndex;

  InterruptedProposals(RawNode node, int electionTicks) {
    this.node = node;
    this.electionTicks = electionTicks;
  }

  void ended(long member) {
    ended.add(member);
  }

  /// @param sent the proposals that the last leader has got
  void leaderChanged(Collection<Proposal> sent) {
    sent.forEach(proposal -> proposal.moveTo(Proposal.State.INTERRUPTED));
    proposals.addAll(sent);
    ended.remove(node.lead());
    ticksWithLeader = 0;
  }

  void tick(long appliedTerm) {
    proposals.removeIf(proposal -> proposal.state == Proposal.State.DONE);
    if (proposals.isEmpty() || node.lead() == 0 || appliedTerm != node.term()) {
      return;
    }
    if (++ticksWithLeader <= electionTicks) {
      lastIndex = node.lastIndex();
    } else if (node.applied() >= lastIndex) {
      proposals.forEach(this::refuseIfLost);
    }
  }

  private void refuseIfLost(Proposal proposal) {
    if (proposal.leader == node.id() || ended.contains(proposal.leader)) {
      proposal.refuse(EtcdException.of(EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL));
    }
  }
}
