package dev.kvorum.healing.succession;

import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.clusterpb.ClusterCommand.Kind;
import dev.kvorum.api.healingpb.Machine;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.env.World;
import dev.kvorum.healing.join.SetAside;
import dev.kvorum.member.bootstrap.BackupAccess;
import dev.kvorum.member.bootstrap.RestoreSource;
import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The founder's steps: it prepares the draft, collects the pledges, and founds the successor. The owner of
/// [OwnState] calls the methods, and they block.
///
/// @param isClosed whether the member has stopped, which ends a preparation
record Founder(
    World world, MemberConfig config, OwnState own, Machines machines, @Nullable BackupAccess backup,
    BooleanSupplier isClosed) {
  /// In election timeouts: how long a member that is to pledge may give no answer. It restarts meanwhile.
  private static final int SILENCE_WAIT = 15;

  Draft draft() {
    return new Draft(world, config);
  }

  static boolean needsOwnData(Plan plan) {
    return plan.getResult().getCommand().getKind() == Kind.RECOVER && !plan.hasBackupEnd();
  }

  /// Builds and verifies the draft. Nothing else changes.
  ///
  /// @param tail for a plan that [#needsOwnData], whose draft has been begun
  /// @return the plan with the real size and revision
  Plan prepare(Plan plan, Draft.@Nullable Tail tail) throws IOException {
    Draft draft = draft();
    ClusterCommand command = plan.getResult().getCommand();
    report("preparing the data");
    if (tail != null) {
      draft.apply(plan, tail);
    } else if (plan.getHistory().isEmpty()) {
      draft.create();
      new Upload(world.disk(), config, command).moveTo(draft.database(plan));
    } else {
      draft.create();
      Objects.requireNonNull(backup).write(command, plan.getHistory(), draft.database(plan), this::report);
    }
    report("verifying the data");
    long least = Math.addExact(draft.verify(plan), RestoreSource.REVISION_BUMP);
    Plan.Builder exact = plan.toBuilder().setDatabaseBytes(world.disk().size(draft.database(plan)));
    exact.getResultBuilder().setRevision(Math.max(least, plan.getResult().getRevision()));
    draft.seal(exact.build());
    if (command.getKind() == Kind.RESTORE) {
      requireReadyOthers(exact.build());
    }
    if (backup != null && !plan.getHistory().isEmpty()) {
      backup.reserve(exact.getResult().getRevision(), plan.getHistory());
    }
    report("stopping the members");
    return exact.setIsPrepared(true).build();
  }

  /// Also keeps the draft from filling the disk of a running member.
  private void report(String activity) throws IOException {
    if (isClosed.getAsBoolean()) {
      throw new IOException("the member has stopped");
    } else if (new SetAside(world, config).freeBytes() == 0) {
      throw new IOException("the disk has no room for it");
    }
    own.report(activity);
  }

  /// The preparation can have taken long, and the old cluster must not stop for a plan that would fail.
  private void requireReadyOthers(Plan plan) throws IOException {
    Machines.Replies replies = machines.askParticipants(plan, machines.query());
    for (Machine machine : Lineages.participants(plan.getResult())) {
      MemberState state = replies.at(machine.getPeerUrlsList());
      if (state == null) {
        throw new IOException(machine.getName() + " no longer answers; repeat the command");
      } else if (Collections.disjoint(machine.getPeerUrlsList(), plan.getFounderUrlsList())) {
        PlanRules.requireRoom(plan.getDatabaseBytes(), List.of(state));
      }
    }
  }

  /// Asks all members that take part for their pledges, until they have given them.
  ///
  /// @return why the plan must be withdrawn, or null
  @Nullable String collectPledges(Plan plan) throws IOException {
    own.report("stopping the members");
    long beginNanos = world.clock().nanos();
    Map<Machine, Long> heardNanos = new HashMap<>();
    while (true) {
      Machines.Replies replies = machines.askParticipants(plan, machines.offer(plan));
      boolean haveAllPledged = true;
      for (Machine machine : Lineages.participants(plan.getResult())) {
        MemberState state = replies.at(machine.getPeerUrlsList());
        long silentNanos = world.clock().nanos() - heardNanos.getOrDefault(machine, beginNanos);
        if (state == null && silentNanos >= SILENCE_WAIT * config.raft().electionNanos()) {
          return machine.getName() + " no longer answers; repeat the command";
        } else if (state != null && state.getFailedPlanId() == Lineages.idOf(plan)) {
          return state.getFailure();
        } else if (state != null && Lineages.idOf(state.getPlan()) != Lineages.idOf(plan)) {
          return machine.getName() + " takes part in another command";
        } else if (state != null) {
          heardNanos.put(machine, world.clock().nanos());
        }
        haveAllPledged &= state != null && state.getPhase() == MemberState.Phase.PLEDGED;
      }
      if (haveAllPledged) {
        boolean isRecovery = plan.getResult().getCommand().getKind() == Kind.RECOVER;
        return PledgeRules.objection(plan, replies, isRecovery ? machines.askAbsent(plan).states() : List.of());
      }
      machines.links().pause(config.raft().tickNanos());
    }
  }

  /// Installs a committed draft.
  ///
  /// @return its plan, or null if there is none
  @Nullable Plan install() throws IOException {
    Draft draft = draft();
    Plan plan = draft.committed();
    if (plan != null) {
      draft.install(plan);
      own.found(plan);
      draft.discard();
    }
    return plan;
  }
}
