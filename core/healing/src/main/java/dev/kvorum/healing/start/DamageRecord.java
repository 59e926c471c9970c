package dev.kvorum.healing.start;

import dev.kvorum.healing.join.Obstacles;
import dev.kvorum.healing.join.Quarantine;
import dev.kvorum.healing.join.StartState;
import dev.kvorum.member.bootstrap.DamageRemedy;
import dev.kvorum.member.host.HealingStep;
import java.io.IOException;

/// Marks the data directory as damaged, before the member leaves `state`. Once the old ID is removed, only that marker
/// tells this member from one that an operator has removed.
record DamageRecord(Attempt attempt, StartState state, String finding) implements Step {

  static Step report(Attempt attempt, StartState state, String finding) {
    DamageRemedy remedy = DamageRemedy.read(attempt.world().disk(), attempt.config());
    attempt.log().report(HealingStep.DAMAGE_FOUND, finding, Quarantine.next(finding, remedy, true));
    return new DamageRecord(attempt, state, finding);
  }

  @Override
  public Step run() throws IOException {
    try {
      attempt.directory().markDamaged(finding);
    } catch (IOException e) {
      return new Pause(attempt, Obstacles.diskFailure(e), this);
    }
    return attempt.withoutData(new OldData(OldData.Kind.DAMAGED, finding));
  }
}
