package dev.kvorum.member.healing.join;

import dev.kvorum.api.healingpb.JoinRequest;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.healing.Survey;
import dev.kvorum.state.membership.ClusterMember;
import java.io.IOException;
import java.util.List;

/// The steps of a running member that cannot keep its data. Owned by the apply loop.
final class Withdrawal {
  private final MemberParts parts;
  private final Survey survey;
  private final SetAside setAside;
  private final JoinClient leader;
  private int transfers;

  Withdrawal(MemberParts parts, Survey survey) {
    this.parts = parts;
    this.survey = survey;
    this.setAside = new SetAside(parts.world(), parts.config());
    this.leader = new JoinClient(parts);
  }

  /// Runs `restart` as soon as the leader would replace this member.
  void awaitReplacement(Runnable restart) {
    Runnable again = () -> awaitReplacement(restart);
    try {
      boolean hasData = parts.world().disk().exists(parts.config().memberDir());
      Obstacle own = hasData ? setAside.obstacle() : null;
      if (own == null) {
        leader.ask(JoinRequest.Kind.CHECK, hasData ? setAside.freeBytes() : Long.MAX_VALUE, restart, again);
      } else {
        leader.waitBecause(own, again);
      }
    } catch (IOException e) {
      retryAfter(e, again);
    }
  }

  void retryAfter(IOException failure, Runnable again) {
    leader.waitBecause(Obstacles.diskFailure(failure), again);
  }

  /// From now on, the member leads only while no other member is healthy.
  void avoidLeadership() {
    Runnable later = () -> parts.loop().schedule(parts.electionNanos(), this::avoidLeadership);
    if (parts.raftLoop().status().leader()) {
      survey.refresh(() -> transferLeadership(later));
    } else {
      later.run();
    }
  }

  private void transferLeadership(Runnable done) {
    List<Long> heirs =
        parts.state().membership().voters().stream()
            .map(ClusterMember::id)
            .filter(id -> survey.isHealthy(id) || survey.isEtcd(id))
            .toList();
    if (heirs.isEmpty()) {
      done.run();
    } else {
      parts.raftLoop().transferLeader(heirs.get(transfers++ % heirs.size()), done, why -> done.run());
    }
  }
}
