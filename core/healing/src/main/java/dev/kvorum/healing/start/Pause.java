package dev.kvorum.healing.start;

import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.healing.join.StartState;
import dev.kvorum.member.config.RaftOptions;
import dev.kvorum.member.host.HealingStep;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The only step that lets time pass. It reports why the member stays in its state.
///
/// @param obstacle null if the wait is part of an ordinary start
record Pause(Attempt attempt, @Nullable Obstacle obstacle, Step next) implements Step {
  /// In election timeouts. A shorter wait is part of an ordinary start, and is not logged.
  private static final int QUIET_WAIT = 5;

  @Override
  public StartState state() {
    return next.state();
  }

  @Override
  public Step run() throws IOException {
    RaftOptions raft = attempt.config().raft();
    attempt.succession().status().waitsBecause(obstacle);
    if (obstacle != null && attempt.peers().waitedNanos() >= QUIET_WAIT * raft.electionNanos()) {
      attempt.log().reportState(HealingStep.WAITING, obstacle.getWhy(), obstacle.getNext());
      attempt.peers().pause(raft.electionNanos());
    } else {
      attempt.peers().pause(2 * raft.tickNanos());
    }
    return next;
  }

  @Override
  public void close() throws IOException {
    next.close();
  }
}
