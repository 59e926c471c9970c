package dev.kvorum.healing.health;

import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MembershipView;
import java.util.Map;
import java.util.Set;

/// What one member knows of all members at one moment.
///
/// @param isSelfHealthy whether that member is ready and needs no replacement
/// @param statuses the last answer from the peer URL of each other member, which another process may have given
/// @param etcdMembers a member that is out of reach counts as what it was when it last answered
/// @param kinds what each other member would be as a learner, by its last answer of any age
public record ClusterHealth(
    long clusterId, long selfId, boolean isSelfHealthy, MembershipView membership, Map<Long, MemberStatus> statuses,
    Set<Long> etcdMembers, Map<Long, LearnerKind> kinds) {

  /// Whether the member is ready and knows of no damage.
  public boolean isHealthy(long id) {
    if (id == selfId) {
      return isSelfHealthy;
    }
    MemberStatus status = statuses.get(id);
    return status != null
        && status.getClusterId() == clusterId
        && status.getMemberId() == id
        && status.getIsReady()
        && !status.getIsDamaged();
  }

  public LearnerKind kindOf(ClusterMember learner) {
    return kinds.getOrDefault(learner.id(), LearnerKind.UNKNOWN);
  }

  /// Whether `member` is a read replica, or a learner that may be one.
  public boolean mayBeReadReplica(ClusterMember member) {
    return member.isLearner() && (kindOf(member) == LearnerKind.READ_REPLICA || kindOf(member) == LearnerKind.UNKNOWN);
  }

  /// Whether this member may defragment and clear alarms by itself.
  public boolean allowsMaintenance() {
    return isSelfHealthy && etcdMembers.isEmpty();
  }
}
