package dev.kvorum.member.consensus;

import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.placementpb.Fitness;
import dev.kvorum.member.peer.PeerState;
import dev.kvorum.member.peer.PeerView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/// The evidence on whether clients are better off at another voter.
///
/// @param appliedIndex the highest of the healthy voters; 0 if there is none
/// @param mayHaveLeader whether a healthy voter leads, or voters may work together that this member cannot observe
/// @param anyMakesNoReports whether a voter is reachable but tells no progress, as etcd does
record OtherVoters(long appliedIndex, boolean mayHaveLeader, boolean anyMakesNoReports) {
  /// @param voters of the cluster, which include this member unless it is a learner
  static OtherVoters of(PeerView view, Collection<Long> voters, long ownId) {
    List<Long> unobserved = new ArrayList<>();
    List<PeerState> healthy = new ArrayList<>();
    boolean anyMakesNoReports = false;
    for (long id : voters) {
      if (id != ownId) {
        PeerState peer = view.of(id);
        anyMakesNoReports |= makesNoReports(peer);
        if (!peer.link().isUp() || makesNoReports(peer)) {
          unobserved.add(id);
        }
        if (fitnessOf(peer) == Fitness.HEALTHY) {
          healthy.add(peer);
        }
      }
    }
    long appliedIndex = 0;
    boolean mayHaveLeader = unobserved.size() > voters.size() / 2;
    for (PeerState peer : healthy) {
      appliedIndex = Math.max(appliedIndex, peer.report().getAppliedIndex());
      mayHaveLeader |= leads(peer) || !Collections.disjoint(peer.report().getReachedIdsList(), unobserved);
    }
    return new OtherVoters(appliedIndex, mayHaveLeader, anyMakesNoReports);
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
}
