package dev.kvorum.healing.succession;

import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.healing.join.Roles;
import dev.kvorum.healing.join.SetAside;
import dev.kvorum.member.bootstrap.Bootstrap;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingLog;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.state.membership.MemberIds;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Gives and withdraws a member's pledge, and follows lineages. The owner of [OwnState] calls the methods, and they
/// block.
final class Pledges {
  /// A founder that was down for longer withdraws its plan, because the operator may have given it up.
  private static final long RESUME_MILLIS = TimeUnit.MINUTES.toMillis(1);

  private final MemberConfig config;
  private final OwnState own;
  private final Founder founder;
  private final HealingLog log;

  Pledges(Founder founder, HealingLog log) {
    this.config = founder.config();
    this.own = founder.own();
    this.founder = founder;
    this.log = log;
  }

  void installCommittedPlan() throws IOException {
    Plan founded = founder.install();
    log.report(
        HealingStep.SUCCESSOR_FOUNDED, cause(founded),
        "this member starts at revision " + founded.getResult().getRevision() + ", and the other members join it. Its"
            + " old data is in " + config.dataDir().resolve(SetAside.NAME));
  }

  /// Deletes the files of plans that have ended.
  void discardLeftovers() throws IOException {
    Plan pledge = own.pledge();
    if (!own.isFounderOf(pledge)) {
      founder.draft().discard();
      StagedData.discardAll(founder.world().disk(), config);
    } else if (Math.abs(own.pledgeAgeMillis()) > RESUME_MILLIS) {
      giveUp(pledge, config.name() + " was down for too long; repeat the command");
    }
  }

  static String cause(Plan plan) {
    return "an operator has asked for a " + Lineages.nameOf(plan.getResult().getCommand());
  }

  /// @return whether the member follows a new command
  boolean adopt() throws IOException {
    own.measure();
    if (!own.adopt()) {
      return false;
    }
    Lineage lineage = own.lineage();
    if (!config.healing().allowsCommands() && own.isReplaced(own.now().getClusterId())) {
      return true; // the start reports that the member is fenced
    }
    boolean isReplica = Roles.isReplica(lineage, config.advertised().peer(), config.cluster().isReadReplica());
    log.report(
        HealingStep.COMMAND_FOLLOWED, "an operator has asked for a " + Lineages.nameOf(lineage.getCommand()),
        "this member is to be a " + (isReplica ? "read replica" : "voter") + " of cluster "
            + MemberIds.toHex(lineage.getClusterId()));
    return true;
  }

  /// Takes up a plan that was offered. A serving founder first prepares the draft, unless its own log is the source.
  ///
  /// @return whether the member has pledged, and must stop
  boolean considerOffer() throws IOException {
    Plan plan = own.offered();
    if (plan == null) {
      return false;
    }
    String refusal = PledgeRules.refusal(plan, own.now().build());
    if (refusal != null) {
      own.giveUp(plan, refusal);
      return false;
    }
    boolean preparesNow =
        own.isFounderOf(plan) && StagedData.isNeeded(plan) && own.data() instanceof Data.Running;
    Plan pledge = preparesNow ? attempt(plan, () -> founder.prepare(plan, null)) : plan;
    if (pledge != null) {
      own.pledge(pledge);
      log.report(HealingStep.PLEDGED, cause(plan), Lineages.founderName(plan) + " founds a successor of the cluster");
    }
    return pledge != null;
  }

  @FunctionalInterface
  interface Preparation<T> {
    T run() throws IOException;
  }

  /// @return null if the preparation has failed, and the plan with it
  <T> @Nullable T attempt(Plan plan, Preparation<T> preparation) throws IOException {
    try {
      return preparation.run();
    } catch (IOException | RuntimeException e) {
      if (founder.isClosed().getAsBoolean()) {
        throw new InterruptedIOException("the member has stopped");
      }
      giveUp(plan, PlanText.ofFailedPreparation(plan, config.name(), e));
      return null;
    }
  }

  void giveUp(Plan plan, String why) throws IOException {
    own.giveUp(plan, why);
    founder.draft().discard();
    StagedData.discardAll(founder.world().disk(), config);
    log.report(HealingStep.PLAN_ENDED, why, "the member goes on with its data");
  }

  /// Reads what a pledged member needs of its data. The caller then closes the files, which frees their memory for the
  /// draft.
  ///
  /// @param boot null if the member has no usable data
  HeldPledge hold(@Nullable Bootstrap boot) throws IOException {
    Plan plan = own.pledge();
    own.set(Data.AtRest.of(boot, MemberState.Phase.PLEDGED));
    Draft.Tail tail = null;
    if (own.isFounderOf(plan) && boot == null) {
      giveUp(plan, config.name() + " has lost its data; repeat the command");
    } else if (own.isFounderOf(plan) && boot != null && !StagedData.isNeeded(plan)) {
      own.report("copying its data");
      tail = attempt(plan, () -> founder.draft().copyOwnData(plan, boot));
    }
    return new HeldPledge(this, founder, plan, tail);
  }
}
