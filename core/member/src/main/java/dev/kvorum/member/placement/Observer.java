package dev.kvorum.member.placement;

import dev.kvorum.api.placementpb.Fitness;
import dev.kvorum.api.placementpb.PlacementReport;
import dev.kvorum.api.placementpb.Waits;
import dev.kvorum.env.Clock;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.RaftLoop;
import dev.kvorum.member.consensus.Stalls;
import dev.kvorum.member.consensus.SyncTotals;
import dev.kvorum.member.host.MemberContext;
import dev.kvorum.member.peer.Link;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.PeerMonitor;
import dev.kvorum.member.peer.PeerState;
import dev.kvorum.member.placement.PlacementRules.Circumstance;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MembershipView;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Makes this member's report, and turns the reports of the others into the input of the [PlacementRules]. Owned by
/// the raft loop.
final class Observer {
  private final long memberId;
  private final Clock clock;
  private final MemberConfig config;
  private final RaftLoop raftLoop;
  private final PeerLinks links;
  private final OwnState own;
  private final TransferHistory history;
  private final PeerMonitor monitor;
  private final FollowerSpeeds speeds;

  Observer(
      long memberId, MemberContext context, MemberConfig config, RaftLoop raftLoop, OwnState own,
      PeerMonitor monitor, TransferHistory history) {
    this.clock = context.world().clock();
    this.memberId = memberId;
    this.config = config;
    this.raftLoop = raftLoop;
    this.links = context.links();
    this.own = own;
    this.history = history;
    this.monitor = monitor;
    this.speeds = new FollowerSpeeds(clock, config.raft().electionNanos());
  }

  PlacementReport report() {
    SyncTotals syncs = own.syncTotals();
    PlacementReport.Builder report =
        PlacementReport.newBuilder()
            .setMemberId(memberId)
            .setFitness(fitness())
            .setPriority(config.raft().leaderPriority())
            .setAppliedIndex(own.appliedIndex())
            .addAllReachedIds(monitor.view().links().stream().filter(Link::isUp).map(Link::to).toList())
            .setIsClusterMixed(monitor.view().anyLacks(PeerMonitor.REPORT))
            .setWaits(raftLoop.stalls().recent())
            .setSyncs(syncs.count())
            .setSyncNanos(syncs.nanos())
            .setSyncBytes(syncs.bytes());
    history.addTo(report, raftLoop.status());
    return report.build();
  }

  private Fitness fitness() {
    if (own.needsReplacement()) {
      return Fitness.DAMAGED;
    } else if (raftLoop.stalls().present() != null) {
      return Fitness.HUNG;
    }
    return own.isReady() ? Fitness.HEALTHY : Fitness.UNKNOWN;
  }

  private PlacementReport reportOf(long id) {
    return monitor.view().of(id).report();
  }

  /// The end of the round in which the member was asked for its latest report.
  long reportedUntilNanos(long id) {
    return monitor.view().of(id).askedNanos() + monitor.roundNanos();
  }

  void nextRound() {
    speeds.nextRound(raftLoop.status().committed());
    speeds.forget(id -> !comparesDisks() || reportOf(id).getMemberId() != id);
  }

  void take(PlacementReport report) {
    history.adopt(report);
    if (comparesDisks()) {
      speeds.compare(own.syncTotals(), report);
    }
  }

  /// A defragmentation slows the disk only for a while, and the next leader would have one, too.
  private boolean comparesDisks() {
    return raftLoop.status().leader() && !own.isDefragmenting();
  }

  /// On the leader.
  PlacementRules rules() {
    MembershipView membership = own.membership();
    List<Voter> followers =
        membership.voters().stream()
            .filter(voter -> voter.id() != memberId && links.activeSinceNanos(voter.id()) != PeerLinks.INACTIVE)
            .map(voter -> voter(voter, reportOf(voter.id())))
            .toList();
    // A follower that answers heartbeats is served, however slow its reports are.
    PlacementReport.Builder report = report().toBuilder();
    raftLoop.heartbeatAnswers().forEach(
        (id, nanos) -> {
          if (monitor.isRecent(nanos)) {
            report.addReachedIds(id);
          }
        });
    Voter leader = voter(ClusterMember.voter(memberId, List.of()), report.build());
    long failedTarget = history.unfinished(raftLoop.status().term()).getTargetId();
    return new PlacementRules(membership.members(), leader, followers, circumstances(membership), failedTarget);
  }

  private Voter voter(ClusterMember member, PlacementReport report) {
    Set<Long> reached = new HashSet<>(report.getReachedIdsList());
    reached.add(member.id());
    return new Voter(
        member, report.getFitness(), report.getPriority(), reached, speeds.isCaughtUp(report),
        speeds.diskOf(member.id()), member.id() == memberId ? ownWaits() : waitsOf(member.id()),
        member.id() == memberId ? 0 : links.activeSinceNanos(member.id()));
  }

  private Waits ownWaits() {
    Stalls.Stall stall = raftLoop.stalls().present();
    return raftLoop.stalls().recent().toBuilder().setLongestNanos(stall == null ? 0 : stall.nanos()).build();
  }

  /// The follower may have been stalled ever since its report.
  private Waits waitsOf(long follower) {
    PeerState peer = monitor.view().of(follower);
    if (!peer.report().hasWaits()) {
      return raftLoop.stalls().acknowledgementsOf(follower);
    }
    Waits reported = peer.report().getWaits();
    long ageNanos = clock.nanos() - peer.askedNanos();
    return Waits.newBuilder()
        .setWalNanos(reported.getWalNanos() + ageNanos)
        .setLongestNanos(reported.getLongestNanos() + ageNanos)
        .build();
  }

  private Set<Circumstance> circumstances(MembershipView membership) {
    Set<Circumstance> all = EnumSet.noneOf(Circumstance.class);
    if (monitor.view().anyLacks(PeerMonitor.REPORT)
        || membership.members().stream().anyMatch(member -> reportOf(member.id()).getIsClusterMixed())) {
      all.add(Circumstance.MIXED_CLUSTER);
    }
    if (!config.raft().preVote()) {
      all.add(Circumstance.NO_PRE_VOTE);
    }
    if (raftLoop.isSendingSnapshot()) {
      all.add(Circumstance.SENDING_SNAPSHOT);
    }
    if (history.transferTo(memberId, raftLoop.status().term()).getReason().equals(Reason.OPERATOR.label())) {
      all.add(Circumstance.CHOSEN_BY_OPERATOR);
    }
    if (!history.allows(Reason.SLOW_DISK)) {
      all.add(Circumstance.AFTER_SLOW_DISK);
    }
    if (raftLoop.stalls().isWalHung()) {
      all.add(Circumstance.WAL_HUNG);
    }
    if (config.healing().selfHeal()) {
      all.add(Circumstance.SELF_HEALING);
    }
    return all;
  }

  DiskSpeed diskOf(long follower) {
    return speeds.diskOf(follower);
  }
}
