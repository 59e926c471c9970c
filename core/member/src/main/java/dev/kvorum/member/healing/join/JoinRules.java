package dev.kvorum.member.healing.join;

import dev.kvorum.api.healingpb.JoinRequest;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.healing.Survey;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MembershipView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Whether the leader may grant a [JoinRequest], by the membership and a fresh [Survey].
record JoinRules(MemberParts parts, Survey survey, MembershipView view, JoinRequest request) {
  /// The member that has the caller's peer URL now, or null.
  @Nullable ClusterMember atCallersUrl() {
    return Statuses.memberAt(view.members(), request.getPeerUrlsList());
  }

  /// The members whose hashes must be equal: the healthy voters, and a learner that is to become one.
  List<ClusterMember> healthy() {
    ClusterMember caller = atCallersUrl();
    return view.members().stream()
        .filter(member -> member.equals(caller) ? isPromotion() : !member.isLearner())
        .filter(member -> survey.isHealthy(member.id()))
        .toList();
  }

  int quorum() {
    return voters() / 2 + 1;
  }

  private int voters() {
    return view.voters().size() + (isPromotion() ? 1 : 0);
  }

  boolean isPromotion() {
    return request.getKind() == JoinRequest.Kind.PROMOTE;
  }

  @Nullable Obstacle obstacle() {
    if (!parts.config().healing().autoJoin()) {
      return Obstacles.leaderNotAutomatic();
    }
    if (request.getTokenHash() != Statuses.tokenHash(parts.config())) {
      return Obstacles.otherToken();
    }
    for (ClusterMember member : view.members()) {
      if (survey.isEtcd(member.id())) {
        return Obstacles.etcdMember(Survey.describe(member));
      }
    }
    Obstacle obstacle = callerObstacle();
    if (obstacle == null && !isPromotion()) {
      obstacle = additionObstacle();
    }
    if (obstacle == null && healthy().size() < quorum()) {
      return Obstacles.noHealthyMajority(healthy().size(), voters());
    }
    return obstacle;
  }

  /// Only the process that answers at a member's URL may have that member replaced.
  private @Nullable Obstacle callerObstacle() {
    ClusterMember old = atCallersUrl();
    if (old == null) {
      return null;
    }
    MemberStatus answer = survey.answerAt(old.id());
    if (answer == null && old.id() != parts.memberId()) {
      return Obstacles.unreachable(old.peerUrlsOrNone());
    }
    boolean isCaller = answer != null && answer.getMemberId() == request.getMemberId();
    return isCaller ? null : Obstacles.otherProcess(old.peerUrlsOrNone());
  }

  private @Nullable Obstacle additionObstacle() {
    ClusterMember old = atCallersUrl();
    List<ClusterMember> others = view.members().stream().filter(member -> !member.equals(old)).toList();
    long learners = others.stream().filter(ClusterMember::isLearner).count();
    boolean hasRoomForLearner = learners < parts.config().cluster().learnersMax();
    for (ClusterMember other : others) {
      if (other.name().equals(request.getName())) {
        return Obstacles.nameTaken(other);
      }
      if (other.isLearner() && (!hasRoomForLearner || !isPermanentLearner(other))) {
        return Obstacles.otherLearner(other);
      }
    }
    return request.getFreeBytes() < parts.state().backendSize().bytes() ? Obstacles.noRoom() : null;
  }

  private boolean isPermanentLearner(ClusterMember learner) {
    MemberStatus answer = survey.answerAt(learner.id());
    return answer != null && !answer.getJoinsAutomatically();
  }
}
