package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.JoinRequest;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.healing.health.ClusterHealth;
import dev.kvorum.state.membership.ClusterMember;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whether `--max-learners` allows one more learner. A pure function.
///
/// Each member checks its own limit when it applies the addition, so members with different limits could end up with
/// different memberships.
///
/// @param limit the leader's
/// @param others all members except the one that the caller replaces
record LearnerLimit(int limit, ClusterHealth health, List<ClusterMember> others, JoinRequest request) {
  /// Null if the caller may be added.
  @Nullable Obstacle obstacle() {
    List<ClusterMember> learners = others.stream().filter(ClusterMember::isLearner).toList();
    return request.getIsReadReplica() ? ofReadReplica(learners.size() + 2) : ofVoter(learners);
  }

  /// @param needed for the learners, the caller, and a voter that is being replaced
  private @Nullable Obstacle ofReadReplica(int needed) {
    int common = Math.max(needed, Math.max(limit, request.getLearnersMax()));
    if (request.getLearnersMax() != limit) {
      return Obstacles.otherLimit("the leader", limit, request.getLearnersMax(), common);
    }
    for (ClusterMember other : others) {
      MemberStatus status = health.statuses().get(other.id());
      if (other.id() == health.selfId()) {
        continue;
      } else if (status == null || !status.hasLearnersMax()) {
        return status == null ? Obstacles.unknownLimit(other) : Obstacles.knowsNoReplicas(other.describe());
      } else if (status.getLearnersMax() != limit) {
        return Obstacles.otherLimit(other.describe(), status.getLearnersMax(), limit, common);
      }
    }
    return limit < needed ? Obstacles.noRoomForReplica(limit, needed) : null;
  }

  /// A voter does not wait for members that report no limit, and ignores the limits of learners.
  private @Nullable Obstacle ofVoter(List<ClusterMember> learners) {
    int lowest = request.hasLearnersMax() ? Math.min(limit, request.getLearnersMax()) : limit;
    for (ClusterMember other : others) {
      MemberStatus status = health.statuses().get(other.id());
      if (!other.isLearner() && status != null && status.hasLearnersMax()) {
        lowest = Math.min(lowest, status.getLearnersMax());
      }
    }
    return learners.isEmpty() || learners.size() < lowest ? null : Obstacles.noRoomForVoter(learners, lowest);
  }
}
