package dev.kvorum.healing.health;

import dev.kvorum.api.healingpb.MemberStatus;

/// Why a member is a learner. The membership does not say, so only the member itself can.
public enum LearnerKind {
  /// It asks for its promotion when it has caught up.
  JOINING,
  READ_REPLICA,
  /// Only an operator promotes it, as in etcd.
  PLAIN,
  /// It has not answered since the start of this process.
  UNKNOWN;

  /// @param isToBeReplica by the last command. A member that is still starting may not have heard of it
  public static LearnerKind of(MemberStatus status, boolean isToBeReplica) {
    if (status.getIsReadReplica() || (isToBeReplica && status.getPhase() != MemberStatus.Phase.RUNNING)) {
      return READ_REPLICA;
    }
    return status.getJoinsAutomatically() ? JOINING : PLAIN;
  }
}
