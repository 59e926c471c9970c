package dev.kvorum.healing.succession;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.env.FailureReason;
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

/// Gives a member's pledge, and holds the member until the plan is carried out or withdrawn. The owner of [OwnState]
/// calls the methods, and they block.
final class Pledges {
  /// A founder that was down for longer withdraws its plan, because the operator may have given it up.
  private static final long RESUME_MILLIS = TimeUnit.MINUTES.toMillis(1);
  /// In election timeouts. A shorter wait for the founder is not reported.
  private static final int QUIET_WAIT = 5;

  private final MemberConfig config;
  private final OwnState own;
  private final Machines machines;
  private final Founder founder;
  private final HealingLog log;
  private boolean hasStopped;
  private Draft.@Nullable Tail tail;

  Pledges(Founder founder, HealingLog log) throws IOException {
    this.config = founder.config();
    this.own = founder.own();
    this.machines = founder.machines();
    this.founder = founder;
    this.log = log;
    own.load();
  }

  /// At the beginning of a start. After [#stop], it first waits until the pledge has ended or changed.
  ///
  /// @param eachRound runs while the member waits
  /// @return whether the member has founded a successor
  boolean resume(Runnable eachRound) throws IOException {
    if (hasStopped) {
      hasStopped = false;
      hold(own.pledge(), eachRound);
    }
    Plan founded = founder.install();
    own.set(new Data.Opening());
    Plan pledge = own.pledge();
    if (founded != null) {
      log.report(
          HealingStep.SUCCESSOR_FOUNDED, cause(founded),
          "this member starts at revision " + founded.getResult().getRevision() + ", and the other members join it. Its"
              + " old data is in " + config.dataDir().resolve(SetAside.NAME));
    } else if (!own.isFounderOf(pledge)) {
      founder.draft().discard();
      Upload.discardAll(founder.world().disk(), config);
    } else if (Math.abs(own.pledgeAgeMillis()) > RESUME_MILLIS) {
      giveUp(pledge, config.name() + " was down for too long; repeat the command");
    }
    return founded != null;
  }

  private static String cause(Plan plan) {
    return "an operator has asked for a " + Lineages.nameOf(plan.getResult().getCommand());
  }

  /// @return whether the member follows a new command
  boolean adopt() throws IOException {
    own.measure();
    if (!own.adopt()) {
      return false;
    }
    Lineage lineage = own.lineage();
    boolean isReplica = Roles.isReplica(lineage, config.advertised().peer(), config.cluster().isReadReplica());
    log.report(
        HealingStep.COMMAND_FOLLOWED, "an operator has asked for a " + Lineages.nameOf(lineage.getCommand()),
        "this member is to be a " + (isReplica ? "read replica" : "voter") + " of cluster "
            + MemberIds.toHex(lineage.getClusterId()));
    return true;
  }

  /// Takes up a plan that was offered. A founder first prepares the draft, unless that needs a stopped member.
  ///
  /// @param hasMemory whether the member can hold a second state
  /// @return whether the member has pledged, and must stop
  boolean considerOffer(boolean hasMemory) throws IOException {
    Plan plan = own.offered();
    if (plan == null) {
      return false;
    }
    String refusal = PledgeRules.refusal(plan, own.now().build());
    if (refusal != null) {
      own.giveUp(plan, refusal);
      return false;
    }
    boolean preparesNow = own.isFounderOf(plan) && !Founder.needsOwnData(plan) && hasMemory;
    Plan pledge = preparesNow ? attempt(plan, () -> founder.prepare(plan, null)) : plan;
    if (pledge != null) {
      own.pledge(pledge);
      log.report(HealingStep.PLEDGED, cause(plan), Lineages.founderName(plan) + " founds a successor of the cluster");
    }
    return pledge != null;
  }

  @FunctionalInterface
  private interface Step<T> {
    T run() throws IOException;
  }

  /// @return null if the step has failed, and the plan with it
  private <T> @Nullable T attempt(Plan plan, Step<T> preparation) throws IOException {
    try {
      return preparation.run();
    } catch (IOException | RuntimeException e) {
      if (founder.isClosed().getAsBoolean()) {
        throw new InterruptedIOException("the member has stopped");
      }
      String reason =
          e instanceof IOException io ? FailureReason.sentence(io) : e instanceof EtcdException no ? no.text() : e + "";
      String advice = plan.hasBackupEnd() ? ". With --ignore-backup, the best log is continued" : "";
      giveUp(plan, config.name() + " cannot prepare the data: " + reason + advice);
      return null;
    }
  }

  private void giveUp(Plan plan, String why) throws IOException {
    own.giveUp(plan, why);
    founder.draft().discard();
    log.report(HealingStep.PLAN_ENDED, why, "the member goes on with its data");
  }

  /// Reads what a pledged member needs of its data. The start must then begin again, so that the memory of that state
  /// is free for the draft.
  ///
  /// @param boot null if the member has no usable data
  void stop(@Nullable Bootstrap boot) throws IOException {
    Plan plan = own.pledge();
    own.measure();
    own.set(Data.AtRest.of(boot, MemberState.Phase.PLEDGED));
    if (own.isFounderOf(plan) && boot == null) {
      giveUp(plan, config.name() + " has lost its data; repeat the command");
    } else if (own.isFounderOf(plan) && boot != null && Founder.needsOwnData(plan)) {
      own.report("copying its data");
      tail = attempt(plan, () -> founder.draft().copyOwnData(plan, boot));
    }
    hasStopped = own.pledge().equals(plan);
  }

  private void hold(Plan plan, Runnable eachRound) throws IOException {
    if (!own.isFounderOf(plan)) {
      awaitFounder(plan, eachRound);
      return;
    }
    Plan prepared = plan.getIsPrepared() ? plan : attempt(plan, () -> founder.prepare(plan, tail));
    tail = null;
    if (prepared != null) {
      lead(prepared);
    }
  }

  private void lead(Plan plan) throws IOException {
    String objection = founder.collectPledges(plan);
    if (objection == null && !founder.world().disk().exists(founder.draft().database(plan))) {
      objection = "the prepared data is gone; repeat the command";
    }
    if (objection == null) {
      founder.draft().commit(plan);
    } else {
      giveUp(plan, objection);
    }
  }

  private void awaitFounder(Plan plan, Runnable eachRound) throws IOException {
    own.report("pledged to the plan of " + Lineages.founderName(plan));
    long reportAtNanos = founder.world().clock().nanos() + QUIET_WAIT * config.raft().electionNanos();
    while (true) {
      MemberState state = machines.askParticipants(plan, machines.query()).at(plan.getFounderUrlsList());
      boolean isHeld = state != null && Lineages.idOf(state.getPlan()) == Lineages.idOf(plan);
      adopt();
      if (considerOffer(false) || !own.pledge().equals(plan)) {
        return;
      } else if (state != null && PledgeRules.isWithdrawn(plan, state)) {
        giveUp(plan, Lineages.founderName(plan) + " has withdrawn its plan");
        return;
      } else if (!isHeld && founder.world().clock().nanos() - reportAtNanos >= 0) {
        log.reportState(
            HealingStep.WAITING, cause(plan) + ", and its founder is missing",
            PlanRules.lostFounderAdvice(Lineages.founderName(plan)));
      }
      eachRound.run();
      machines.links().pause(2 * config.raft().tickNanos());
    }
  }
}
