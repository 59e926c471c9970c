package dev.kvorum.member.healing.join;

import dev.kvorum.api.healingpb.JoinRequest;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.healing.Survey;
import dev.kvorum.state.membership.ClusterMember;

/// Follows a member from its [AutoStart] until it is a ready voter. Owned by the apply loop.
public final class Promotion {
  private final MemberParts parts;
  private final Survey survey;
  private final Runnable restart;
  private final JoinClient leader;

  public Promotion(MemberParts parts, Survey survey, Runnable restart) {
    this.parts = parts;
    this.survey = survey;
    this.restart = restart;
    this.leader = new JoinClient(parts);
  }

  public void start() {
    parts.loop().schedule(2 * parts.config().raft().tickNanos(), this::step);
  }

  private void step() {
    if (parts.isReady().getAsBoolean()) {
      if (parts.state().isLearner() && !parts.damage().isFound()) {
        leader.ask(JoinRequest.Kind.PROMOTE, 0, () -> {}, this::step);
      }
    } else if (isExpectedByOtherCluster()) {
      restart.run(); // that cluster was down during the OutdatedCheck
    } else {
      start();
    }
  }

  private boolean isExpectedByOtherCluster() {
    for (ClusterMember member : parts.state().membership().members()) {
      MemberStatus other = survey.answerAt(member.id());
      if (other != null
          && other.getIsLeader()
          && other.getClusterId() != parts.clusterId()
          && Statuses.memberAt(Statuses.members(other), parts.config().advertised().peer()) != null) {
        return parts.raftLoop().status().lead() == 0 && !survey.hasEtcdMember() && !parts.config().cluster().forceNew();
      }
    }
    return false;
  }
}
