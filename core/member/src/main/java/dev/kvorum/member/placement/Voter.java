package dev.kvorum.member.placement;

import dev.kvorum.api.placementpb.Fitness;
import dev.kvorum.api.placementpb.Waits;
import dev.kvorum.state.membership.ClusterMember;
import java.util.Set;

/// What the leader knows of one voter.
///
/// @param reached the members with a working link to it, including itself
/// @param isCaughtUp whether it had applied, at its last report, what was committed an election timeout earlier
/// @param waits of a follower, the most that they can be by now; of the leader, its present stall
/// @param connectedSinceNanos as [dev.kvorum.member.peer.PeerLinks#activeSinceNanos]
record Voter(
    ClusterMember member, Fitness fitness, long priority, Set<Long> reached, boolean isCaughtUp, DiskSpeed disk,
    Waits waits, long connectedSinceNanos) {
  long id() {
    return member.id();
  }
}
