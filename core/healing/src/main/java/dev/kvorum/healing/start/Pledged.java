package dev.kvorum.healing.start;

import dev.kvorum.healing.join.StartState;
import dev.kvorum.healing.succession.HeldPledge;
import java.io.IOException;

/// Holds the member until the plan of its pledge is carried out or withdrawn. The files are closed meanwhile.
record Pledged(Attempt attempt, HeldPledge pledge) implements Step {
  @Override
  public StartState state() {
    return StartState.PLEDGED;
  }

  @Override
  public Step run() throws IOException {
    HeldPledge.Outcome outcome = pledge.advance();
    attempt.succession().noteLeader(false);
    return switch (outcome) {
      case HeldPledge.Outcome.Held held -> new Pause(attempt, held.obstacle(), this);
      case HeldPledge.Outcome.Ended() -> attempt.reopen();
      case HeldPledge.Outcome.Committed() -> new Founding.Successor(attempt.machine());
    };
  }
}
