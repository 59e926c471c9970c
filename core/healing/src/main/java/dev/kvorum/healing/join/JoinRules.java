package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.JoinRequest;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.healing.health.ClusterHealth;
import dev.kvorum.healing.health.LearnerKind;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.state.membership.ClusterMember;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides what the leader does with a [JoinRequest]. A pure function.
///
/// @param config the leader's
/// @param health as the leader knows it
/// @param databaseBytes the size of the leader's database
/// @param stalled see [StalledJoiners]; null if there is none
record JoinRules(
    MemberConfig config, ClusterHealth health, long databaseBytes, JoinRequest request,
    @Nullable ClusterMember stalled) {
  /// The last three need equal hashes on the [#witnesses] first.
  sealed interface Decision {
    record Refuse(Obstacle obstacle) implements Decision {}

    /// The request is repeated, and has been carried out.
    record Done() implements Decision {}

    /// The learner makes way for the caller.
    record RemoveStalled(ClusterMember learner) implements Decision {}

    /// The caller has only asked whether it would be replaced.
    record Confirm() implements Decision {}

    /// @param replaced the member that must be removed first, or null
    record AddLearner(@Nullable ClusterMember replaced) implements Decision {}

    record Promote(ClusterMember learner) implements Decision {}
  }

  Decision decide() {
    ClusterMember known = health.membership().member(request.getMemberId());
    boolean isAddition = request.getKind() == JoinRequest.Kind.ADD;
    if (known != null && (isPromotion() ? !known.isLearner() : isAddition)) {
      return new Decision.Done();
    }
    Obstacle obstacle = obstacle();
    if (obstacle != null) {
      return new Decision.Refuse(obstacle);
    } else if (isAddition && stalled != null && !stalled.equals(atCallersUrl())) {
      return new Decision.RemoveStalled(stalled);
    } else if (!isPromotion()) {
      return isAddition ? new Decision.AddLearner(atCallersUrl()) : new Decision.Confirm();
    }
    return known != null && witnesses().contains(known) && health.kindOf(known) != LearnerKind.READ_REPLICA
        ? new Decision.Promote(known)
        : new Decision.Refuse(Obstacles.temporary("the leader does not see this member as a healthy learner"));
  }

  /// The members whose hashes must be equal: the other healthy voters, and a healthy learner that is to become one.
  List<ClusterMember> witnesses() {
    ClusterMember caller = atCallersUrl();
    return members().stream()
        .filter(member -> member.equals(caller) ? isPromotion() : !member.isLearner())
        .filter(member -> health.isHealthy(member.id()))
        .toList();
  }

  /// How many witnesses are needed.
  int quorum() {
    return voters() / 2 + 1;
  }

  private int voters() {
    return health.membership().voters().size() + (isPromotion() ? 1 : 0);
  }

  private List<ClusterMember> members() {
    return health.membership().members();
  }

  private @Nullable ClusterMember atCallersUrl() {
    return Statuses.memberAt(members(), request.getPeerUrlsList());
  }

  private boolean isPromotion() {
    return request.getKind() == JoinRequest.Kind.PROMOTE;
  }

  private @Nullable Obstacle obstacle() {
    if (!config.healing().autoJoin()) {
      return Obstacles.leaderNotAutomatic();
    }
    if (request.getTokenHash() != config.cluster().tokenHash()) {
      return Obstacles.otherToken();
    }
    for (ClusterMember member : members()) {
      if (health.etcdMembers().contains(member.id())) {
        return Obstacles.etcdMember(member.describe());
      }
    }
    Obstacle obstacle = callerObstacle();
    if (obstacle == null && !isPromotion()) {
      obstacle = additionObstacle();
    }
    if (obstacle == null && witnesses().size() < quorum()) {
      return Obstacles.noHealthyMajority(witnesses().size(), voters());
    }
    return obstacle;
  }

  /// Only the process that answers at a member's URL may have that member replaced.
  private @Nullable Obstacle callerObstacle() {
    ClusterMember old = atCallersUrl();
    if (old == null) {
      return null;
    }
    MemberStatus answer = health.statuses().get(old.id());
    if (answer == null && old.id() != health.selfId()) {
      return Obstacles.unreachable(old.peerUrlsOrNone());
    }
    boolean isCaller = answer != null && answer.getMemberId() == request.getMemberId();
    return isCaller ? null : Obstacles.otherProcess(old.peerUrlsOrNone());
  }

  private @Nullable Obstacle additionObstacle() {
    ClusterMember old = atCallersUrl();
    if (request.getIsReadReplica() && !request.getIsDemoted() && old != null && !old.isLearner()) {
      return Obstacles.voterAtUrl(old);
    }
    List<ClusterMember> others = members().stream().filter(each -> !each.equals(old) && !each.equals(stalled)).toList();
    for (ClusterMember other : others) {
      if (other.name().equals(request.getName())) {
        return Obstacles.nameTaken(other);
      }
      if (isJoining(other)) {
        return Obstacles.otherLearner(other);
      }
    }
    Obstacle limit = new LearnerLimit(config.cluster().learnersMax(), health, others, request).obstacle();
    if (limit != null) {
      return limit;
    }
    return request.getFreeBytes() < databaseBytes ? Obstacles.noRoom(databaseBytes, SetAside.walBytes(config)) : null;
  }

  /// A learner does not count if the process at its URL asks to join under another ID, because two such processes would
  /// wait for each other. That process has lost its data, or does not use the entry that an operator has added.
  private boolean isJoining(ClusterMember member) {
    MemberStatus status = health.statuses().get(member.id());
    boolean isUnused = status != null && status.getMemberId() != member.id();
    return member.isLearner() && health.kindOf(member) == LearnerKind.JOINING && !isUnused;
  }
}
