package dev.kvorum.member.consensus;

import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.placementpb.Fitness;
import dev.kvorum.member.peer.PeerState;
import dev.kvorum.member.peer.PeerView;
import java.util.Collection;
import java.util.List;

/// The evidence on whether clients are better off at another voter.
///
/// @param appliedIndex the highest of the healthy voters; 0 if there is none
/// @param mayHaveLeader whether a healthy voter leads, or voters may work together that this member cannot observe
/// @param anyMakesNoReports whether a voter is reachable but tells no progress, as etcd does
record OtherVoters(long appliedIndex, boolean mayHaveLeader, boolean anyMakesNoReports) {
  /// @param voters of the cluster, which include this member unless it is a learner
  static OtherVoters of(PeerView view, Collection<Long> voters, long ownId) {
    List<PeerState> others = voters.stream().filter(id -> id != ownId).map(view::of).toList();
    List<PeerState> healthy = others.stream().filter(peer -> fitnessOf(peer) == Fitness.HEALTHY).toList();
    List<Long> unobserved =
        others.stream().filter(peer -> !peer.link().isUp() || makesNoReports(peer)).map(PeerState::id).toList();
    return new OtherVoters(
        healthy.stream().mapToLong(peer -> peer.report().getAppliedIndex()).max().orElse(0),
        unobserved.size() > voters.size() / 2
            || healthy.stream().anyMatch(peer -> leads(peer) || reachesAny(peer, unobserved)),
        others.stream().anyMatch(OtherVoters::makesNoReports));
  }

  private static Fitness fitnessOf(PeerState peer) {
    return peer.report().getFitness();
  }

  private static boolean makesNoReports(PeerState peer) {
    return fitnessOf(peer) == Fitness.NO_REPORTS;
  }

  private static boolean leads(PeerState peer) {
    MemberStatus status = peer.status();
    return status != null && status.getIsLeader();
  }

  private static boolean reachesAny(PeerState peer, List<Long> ids) {
    return peer.report().getReachedIdsList().stream().anyMatch(ids::contains);
  }
}
