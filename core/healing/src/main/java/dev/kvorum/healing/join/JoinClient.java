package dev.kvorum.healing.join;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.healingpb.JoinRequest;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.host.HealingStep;

/// A running member's requests to the leader's [JoinService]. Owned by the apply loop.
final class JoinClient {
  /// Fewer obstacles than this are part of an ordinary join, and are not reported.
  private static final int QUIET_OBSTACLES = 3;

  private final MemberView local;
  private int obstacles;

  JoinClient(MemberView local) {
    this.local = local;
  }

  /// Polls once. Runs `granted`, or after a pause `again`.
  void ask(JoinRequest.Kind kind, long freeBytes, Runnable granted, Runnable again) {
    ask(JoinService.request(local.config(), kind, local.memberId(), freeBytes), granted, again);
  }

  void ask(JoinRequest request, Runnable granted, Runnable again) {
    long leader = local.raft().lead();
    if (leader == 0 || leader == local.memberId()) {
      waitBecause(Obstacles.noOtherLeader(), again);
      return;
    }
    local.ask(
        leader,
        JoinService.JOIN.question(request),
        response -> {
          if (response.getIsGranted()) {
            granted.run();
          } else if (response.hasObstacle()) {
            waitBecause(response.getObstacle(), again);
          } else {
            local.loop().schedule(2 * local.config().raft().tickNanos(), again);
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
      local.healingLog().reportState(HealingStep.WAITING, obstacle.getWhy(), obstacle.getNext());
    }
    local.loop().schedule(local.electionNanos(), again);
  }
}
