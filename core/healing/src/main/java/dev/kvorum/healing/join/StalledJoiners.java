package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.Machine;
import dev.kvorum.healing.health.ClusterHealth;
import dev.kvorum.healing.health.LearnerKind;
import dev.kvorum.member.MemberView;
import dev.kvorum.state.membership.ClusterMember;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds a joining member that the leader has long been unable to reach. Members join one at a time, so it would keep
/// all others out. Owned by the apply loop.
final class StalledJoiners {
  /// In election timeouts. A member answers from the beginning of its start, so a restart takes less.
  private static final int SILENCE_WAIT = 10;

  private final MemberView local;
  private final Roles roles;
  private final Map<Long, Long> silentSinceNanos = new HashMap<>();
  private long lastAddedId;

  StalledJoiners(MemberView local, Roles roles) {
    this.local = local;
    this.roles = roles;
  }

  /// This leader has added a learner that is to become a voter.
  void added(long id) {
    lastAddedId = id;
  }

  /// Call it for each request to join. Only a member with `--self-heal` can join again after its removal.
  @Nullable ClusterMember find(ClusterHealth health) {
    long nowNanos = local.world().clock().nanos();
    List<ClusterMember> silent =
        health.membership().members().stream()
            .filter(member -> member.isLearner() && isJoining(member, health))
            .filter(member -> !health.statuses().containsKey(member.id()))
            .toList();
    silentSinceNanos.keySet().retainAll(silent.stream().map(ClusterMember::id).toList());
    for (ClusterMember member : silent) {
      long silentNanos = nowNanos - silentSinceNanos.computeIfAbsent(member.id(), id -> nowNanos);
      if (silentNanos >= SILENCE_WAIT * local.electionNanos() && local.config().healing().selfHeal()) {
        return member;
      }
    }
    return null;
  }

  /// A learner that has never answered may be a read replica, or one that an operator has added.
  private boolean isJoining(ClusterMember learner, ClusterHealth health) {
    Machine machine = Roles.machineAt(roles.lineage(), learner.peerUrlsOrNone());
    boolean isToVote = learner.id() == lastAddedId || (machine != null && machine.getIsVoter());
    return health.kindOf(learner) == LearnerKind.JOINING || (health.kindOf(learner) == LearnerKind.UNKNOWN && isToVote);
  }
}
