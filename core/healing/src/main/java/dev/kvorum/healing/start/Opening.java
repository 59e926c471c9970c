package dev.kvorum.healing.start;

import dev.kvorum.healing.join.OwnLog;
import dev.kvorum.healing.join.StartState;
import dev.kvorum.healing.succession.Succession;
import dev.kvorum.member.bootstrap.Bootstrap;
import dev.kvorum.member.bootstrap.MemberDirectory;
import java.io.IOException;

/// Reads the data directory, and chooses the next state by what is durable there. It asks no other member.
///
/// @param hasFounded whether the member has just installed the data of a successor
record Opening(StartMachine machine, boolean hasFounded) implements Step {
  @Override
  public StartState state() {
    return StartState.OPENING;
  }

  @Override
  public Step run() throws IOException {
    if (machine.succession().hasCommittedPlan()) {
      return new Founding.Successor(machine); // no peer must see the directory before that work is finished
    }
    machine.succession().discardLeftovers();
    Attempt attempt = machine.newAttempt();
    attempt.restoration().discardDraft();
    try {
      return open(attempt);
    } catch (IOException e) {
      return attempt.afterFailure(state(), e);
    }
  }

  private Step open(Attempt attempt) throws IOException {
    Bootstrap boot = Bootstrap.resumeIfAny(attempt.world(), attempt.config(), attempt.log(), attempt.force());
    if (boot == null) {
      if (!(attempt.directory().read() instanceof MemberDirectory.State.Empty)) {
        new OwnData(attempt.world().disk(), attempt.config()).discardUnusedLog();
      }
      return attempt.withoutData(OldData.NONE);
    }
    Step next;
    try {
      next = withData(attempt, boot);
    } catch (IOException | RuntimeException e) {
      boot.close();
      throw e;
    }
    if (next instanceof Pledged || next instanceof Fenced) {
      boot.close(); // a founder needs the memory for its draft
    }
    return next;
  }

  private Step withData(Attempt attempt, Bootstrap boot) throws IOException {
    Succession succession = attempt.succession();
    succession.opened(boot);
    if (succession.isPledged()) {
      return new Pledged(attempt, succession.holdPledge(boot));
    } else if (boot.forced() || hasFounded) {
      return attempt.runUnchecked(boot);
    }
    OwnLog own = OwnLog.of(boot, attempt.world().disk(), attempt.config());
    return attempt.roles().isReplaced(own.clusterId()) ? new Fenced(attempt, own) : new Checking(attempt, boot, own);
  }
}
