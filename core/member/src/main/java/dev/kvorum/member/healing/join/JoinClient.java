package dev.kvorum.member.healing.join;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.healingpb.JoinRequest;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.host.HealingStep;

/// A running member's requests to the leader's [JoinService]. Owned by the apply loop.
final class JoinClient {
  /// Fewer obstacles than this are part of an ordinary join, and are not reported.
  private static final int QUIET_OBSTACLES = 3;

  private final MemberParts parts;
  private int obstacles;

  JoinClient(MemberParts parts) {
    this.parts = parts;
  }

  /// Polls once. Runs `granted`, or after a pause `again`.
  void ask(JoinRequest.Kind kind, long freeBytes, Runnable granted, Runnable again) {
    long leader = parts.raftLoop().status().lead();
    if (leader == 0 || leader == parts.memberId()) {
      waitBecause(Obstacles.noOtherLeader(), again);
      return;
    }
    parts.ask(
        leader,
        JoinService.JOIN,
        JoinService.request(parts.config(), kind, parts.memberId(), freeBytes),
        response -> {
          if (response.getIsGranted()) {
            granted.run();
          } else if (response.hasObstacle()) {
            waitBecause(response.getObstacle(), again);
          } else {
            parts.loop().schedule(2 * parts.config().raft().tickNanos(), again);
          }
        },
        why ->
            waitBecause(
                why.code() == GrpcCode.UNIMPLEMENTED
                    ? Obstacles.etcdMember("the leader")
                    : Obstacles.temporary("the leader does not answer (" + why.text() + ")"),
                again));
  }

  void waitBecause(Obstacle obstacle, Runnable again) {
    if (++obstacles >= QUIET_OBSTACLES) {
      parts.log().reportState(HealingStep.WAITING, obstacle.getWhy(), obstacle.getNext());
    }
    parts.loop().schedule(parts.electionNanos(), again);
  }
}
