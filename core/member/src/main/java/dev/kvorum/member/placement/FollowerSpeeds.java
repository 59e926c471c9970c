package dev.kvorum.member.placement;

import dev.kvorum.api.placementpb.PlacementReport;
import dev.kvorum.env.Clock;
import dev.kvorum.member.consensus.SyncTotals;
import dev.kvorum.member.peer.PeerMonitor;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.LongPredicate;

/// On the leader, tells from the reports how well each follower keeps up. Owned by the raft loop.
final class FollowerSpeeds {
  private final Clock clock;
  private final long electionNanos;
  private final Map<Long, SyncComparison> syncs = new HashMap<>();

  /// The commit index at the last rounds, oldest first.
  private final Queue<Long> committed = new ArrayDeque<>();
  private final Set<Long> sampled = new HashSet<>();
  private long rounds;

  FollowerSpeeds(Clock clock, long electionNanos) {
    this.clock = clock;
    this.electionNanos = electionNanos;
  }

  /// A round of questions begins. The reports of the last one are judged by the commit index of two rounds before it.
  void nextRound(long commitIndex) {
    committed.add(commitIndex);
    if (committed.size() > PeerMonitor.ROUNDS_PER_ELECTION + 1) {
      committed.remove();
    }
    if (++rounds % PeerMonitor.ROUNDS_PER_ELECTION == 0) {
      sampled.clear();
    }
  }

  /// Takes one sample of each follower in an election timeout.
  void compare(SyncTotals own, PlacementReport report) {
    if (sampled.add(report.getMemberId())) {
      SyncTotals other = new SyncTotals(report.getSyncs(), report.getSyncNanos(), report.getSyncBytes());
      syncs
          .computeIfAbsent(report.getMemberId(), id -> new SyncComparison(electionNanos, own, other))
          .add(clock.nanos(), own, other);
    }
  }

  void forget(LongPredicate isForgotten) {
    syncs.keySet().removeIf(isForgotten::test);
  }

  boolean isCaughtUp(PlacementReport report) {
    return !committed.isEmpty() && report.getAppliedIndex() >= committed.element();
  }

  DiskSpeed diskOf(long id) {
    SyncComparison comparison = syncs.get(id);
    return comparison == null ? new DiskSpeed.Similar() : comparison.speed(clock.nanos());
  }
}
