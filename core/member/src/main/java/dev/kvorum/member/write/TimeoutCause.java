package dev.kvorum.member.write;

import dev.kvorum.api.EtcdError;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.raft.RawNode;
import dev.kvorum.state.membership.MembershipView;

/// Why a proposal was not answered in time, as far as this member can tell. Owned by the raft loop.
final class TimeoutCause {
  private final MemberConfig config;
  private final RawNode node;
  private final PeerLinks links;
  private boolean hadLeader;
  private long leaderSinceNanos;

  TimeoutCause(MemberConfig config, RawNode node, PeerLinks links) {
    this.config = config;
    this.node = node;
    this.links = links;
  }

  /// Records that a new leader was elected at `nowNanos`.
  void elected(long nowNanos) {
    hadLeader = true;
    leaderSinceNanos = nowNanos;
  }

  /// The error for a proposal that has waited since `sinceNanos`.
  EtcdError since(long sinceNanos) {
    long elected = leaderSinceNanos;
    if (hadLeader && sinceNanos - (elected - 2 * config.raft().electionNanos()) > 0 && elected - sinceNanos > 0) {
      return EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL;
    }
    long lead = node.lead();
    boolean connected = lead == node.id() ? hasQuorumSince(sinceNanos) : lead == 0 || isActiveSince(lead, sinceNanos);
    return connected ? EtcdError.TIMEOUT : EtcdError.TIMEOUT_DUE_TO_CONNECTION_LOST;
  }

  private boolean hasQuorumSince(long sinceNanos) {
    return MembershipView.isMajority(
        node.confState().voters(), voter -> voter == node.id() || isActiveSince(voter, sinceNanos));
  }

  private boolean isActiveSince(long member, long sinceNanos) {
    long active = links.activeSinceNanos(member);
    return active != PeerLinks.INACTIVE && sinceNanos - active > 0;
  }
}
