package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.healing.health.ClusterHealth;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.peer.PeerApi.KeyHash;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.member.request.Caller;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.membership.ClusterMember;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Asks for the hashes of an [Agreement], before another member depends on the leader's copy. Every member reads its
/// whole history for that. Owned by the apply loop.
final class AgreementCheck {
  /// In election timeouts: how long a disagreement is remembered, so that a member that waits causes little load.
  private static final int DISAGREEMENT_WAIT = 20;
  /// A member has to hash 10 MB in a second.
  private static final long NANOS_PER_BYTE = 100;

  private final MemberView local;
  private final Map<List<ClusterMember>, Obstacle> disagreements = new HashMap<>();

  AgreementCheck(MemberView local) {
    this.local = local;
  }

  void run(JoinRules rules, Runnable passed, Consumer<Obstacle> failed) {
    List<ClusterMember> members = rules.witnesses();
    Obstacle known = disagreements.get(members);
    if (known != null) {
      failed.accept(known);
      return;
    }
    long revision = commonRevision(members, rules.health());
    long timeoutNanos = local.config().requestTimeoutNanos() + NANOS_PER_BYTE * rules.databaseBytes();
    Survey.<KeyHash>take(
        members,
        local.asking((peer, reply) -> peer.hashKv(Caller.LOCAL, revision, reply), timeoutNanos),
        local.loop(),
        hashes -> {
          Agreement agreement = Agreement.of(local.memberId(), hashes, rules.quorum());
          if (agreement.isProven()) {
            passed.run();
          } else {
            failed.accept(obstacle(members, agreement.different()));
          }
        });
  }

  /// 0, for the newest, if the store is compacted up to there. For a compacted revision, members answer with the hash
  /// that they took during the compaction, if they have one.
  private long commonRevision(List<ClusterMember> members, ClusterHealth health) {
    try (KvView view = local.state().view()) {
      return members.stream()
          .map(member -> health.statuses().get(member.id()))
          .mapToLong(status -> status == null ? view.currentRevision() : status.getRevision())
          .filter(revision -> revision > view.compactRevision())
          .min()
          .orElse(0);
    }
  }

  private Obstacle obstacle(List<ClusterMember> members, List<ClusterMember> different) {
    if (different.isEmpty()) {
      return Obstacles.temporary("too few members could hash the same revision of their keys");
    }
    Obstacle obstacle =
        Obstacles.disagreement(different.stream().map(ClusterMember::describe).collect(Collectors.joining(" and ")));
    disagreements.put(members, obstacle);
    local.loop().schedule(DISAGREEMENT_WAIT * local.electionNanos(), () -> disagreements.remove(members));
    return obstacle;
  }
}
