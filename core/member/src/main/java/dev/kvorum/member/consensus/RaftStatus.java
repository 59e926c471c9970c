package dev.kvorum.member.consensus;

import dev.kvorum.raft.RawNode;

/// The immutable status of this member's Raft node, published after each Ready.
///
/// @param lead the leader's id, 0 when none is known
/// @param leader whether this member leads
/// @param soleVoter whether this member is the only voter, so that no other member can become leader
public record RaftStatus(long term, long lead, boolean leader, boolean soleVoter, long committed) {
  static RaftStatus of(RawNode node, boolean soleVoter) {
    return new RaftStatus(node.term(), node.lead(), node.isLeader(), soleVoter, node.committed());
  }
}
