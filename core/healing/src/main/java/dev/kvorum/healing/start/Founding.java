package dev.kvorum.healing.start;

import dev.kvorum.env.Invariant;
import dev.kvorum.healing.join.StartState;
import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.member.bootstrap.RestoreSource;
import dev.kvorum.member.host.HealingStep;
import java.io.IOException;

/// Gives the member the first data of a new cluster. The three kinds differ in where that data comes from.
sealed interface Founding extends Step {
  @Override
  default StartState state() {
    return StartState.FOUNDING;
  }

  /// All listed members are empty.
  record Empty(Attempt attempt, Origin.Founder founder) implements Founding {
    @Override
    public Step run() throws IOException {
      Invariant.check(!attempt.config().cluster().isReadReplica(), "a read replica founds no cluster");
      attempt.restoration().discardDraft();
      attempt.log().report(
          HealingStep.FOUNDED, "all listed members are empty", "this member starts as " + Attempt.identity(founder));
      return attempt.runAs(founder);
    }
  }

  /// All listed members are empty, and the backup has been replayed.
  record Restored(Attempt attempt, RestoreSource.Offer.Ready offer, long memberId) implements Founding {
    @Override
    public Step run() throws IOException {
      Origin founder = attempt.restoration().install(offer, memberId);
      attempt.restoration().discardDraft();
      return attempt.runAs(founder);
    }
  }

  /// A plan of `etcdctl cluster` is committed.
  record Successor(StartMachine machine) implements Founding {
    @Override
    public Step run() throws IOException {
      machine.succession().installCommittedPlan();
      return new Opening(machine, true);
    }
  }
}
