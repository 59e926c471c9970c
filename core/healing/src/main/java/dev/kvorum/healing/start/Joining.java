package dev.kvorum.healing.start;

import dev.kvorum.healing.join.Obstacles;
import dev.kvorum.healing.join.SetAside;
import dev.kvorum.healing.join.StartState;
import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.member.host.HealingStep;
import java.io.IOException;
import java.nio.file.Path;

/// Sets the old data aside, and begins a log as the member that the cluster has added.
record Joining(Attempt attempt, OldData oldData, Origin.Addition origin) implements Step {
  @Override
  public StartState state() {
    return StartState.JOINING;
  }

  @Override
  public Step run() throws IOException {
    if (oldData.exists()) {
      SetAside setAside = new SetAside(attempt.world(), attempt.config());
      Path kept;
      try {
        kept = oldData.kind() == OldData.Kind.DAMAGED ? setAside.move() : setAside.movePlanned();
      } catch (IOException e) { // a process that exited instead would change the membership at each of its restarts
        return new Pause(attempt, Obstacles.diskFailure(e), this);
      }
      attempt.log().report(
          HealingStep.SET_ASIDE, oldData.why(),
          "the member copies the data of the leader. Examine " + kept + ", and then delete it");
    } else {
      attempt.restoration().discardDraft();
    }
    String task = attempt.config().cluster().isReadReplica() ? "serves" : "votes";
    attempt.log().report(
        HealingStep.JOINED, "the cluster exists, and this member has no data",
        "it starts as " + Attempt.identity(origin) + ", and " + task + " when it has caught up");
    return attempt.runAs(origin);
  }
}
