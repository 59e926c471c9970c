package dev.kvorum.healing.succession;

import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.clusterpb.ClusterCommand.Kind;
import dev.kvorum.api.healingpb.Machine;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.env.World;
import dev.kvorum.member.bootstrap.BackupAccess;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.state.StateInventory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The founder's steps: it prepares the draft, and installs it. The owner of [OwnState] calls the methods, and they
/// block.
///
/// @param isClosed whether the member has stopped, which ends a preparation
record Founder(
    World world, MemberConfig config, OwnState own, StateQueries queries, @Nullable BackupAccess backup,
    BooleanSupplier isClosed) {
  Draft draft() {
    return new Draft(world, config);
  }

  /// Builds and verifies the draft. Nothing else changes.
  ///
  /// @param tail for a plan without [StagedData], whose draft has been begun
  /// @return the plan with the real size and revision. It is unchanged if the member must first free its memory
  Plan prepare(Plan plan, Draft.@Nullable Tail tail) throws IOException {
    report("preparing the data");
    StateInventory data = fillDraft(plan, tail).orElse(null);
    if (data == null) {
      return plan;
    }
    ClusterCommand command = plan.getResult().getCommand();
    Path database = draft().database(plan);
    if (command.getRevokesLeases()) {
      data.revokeLeases(world.disk(), database, check().workBytes());
    }
    BackupAccess store = command.getIgnoresBackup() ? null : backup;
    // Another successor may have announced itself since the plan was made.
    long highest = Math.max(data.keys().revision(), store == null ? 0 : store.list(this::report).highestRevision());
    Plan.Builder exact = plan.toBuilder().setDatabaseBytes(world.disk().size(database));
    exact.getResultBuilder().setRevision(Math.max(PlanRules.bump(command, highest), plan.getResult().getRevision()));
    draft().seal(exact.build());
    if (command.getKind() == Kind.RESTORE) {
      requireReadyOthers(exact.build());
    }
    if (store != null) {
      store.reserve(exact.getResult().getRevision(), sourceOf(plan));
    }
    report("stopping the members");
    return exact.setIsPrepared(true).build();
  }

  private DataCheck check() {
    return new DataCheck(world, config, own, backup);
  }

  private Optional<StateInventory> fillDraft(Plan plan, Draft.@Nullable Tail tail) throws IOException {
    Draft draft = draft();
    if (tail != null) {
      draft.apply(plan, tail);
      report("verifying the data");
      return Optional.of(check().verify(draft.database(plan), Long.MAX_VALUE));
    }
    List<MemberState> members = queries.askParticipants(plan, queries.query()).states();
    Optional<StateInventory> data = check().stage(plan, members, this::report);
    if (data.isPresent()) {
      draft.create();
      new StagedData(world.disk(), config, plan).moveTo(draft.database(plan));
    }
    return data;
  }

  private String sourceOf(Plan plan) {
    if (!StagedData.isNeeded(plan)) {
      return "the log of " + config.name();
    }
    return plan.getHistory().isEmpty() ? "a snapshot" : plan.getHistory();
  }

  private void report(String activity) throws IOException {
    if (isClosed.getAsBoolean()) {
      throw new IOException("the member has stopped");
    }
    own.report(activity);
  }

  /// The preparation can have taken long, and the old cluster must not stop for a plan that would fail.
  private void requireReadyOthers(Plan plan) throws IOException {
    StateQueries.Replies replies = queries.askParticipants(plan, queries.query());
    for (Machine machine : Lineages.participants(plan.getResult())) {
      MemberState state = replies.at(machine.getPeerUrlsList());
      if (state == null) {
        throw new IOException(machine.getName() + " no longer answers; repeat the command");
      } else if (Collections.disjoint(machine.getPeerUrlsList(), plan.getFounderUrlsList())) {
        Capacity.requireRoom(plan.getDatabaseBytes(), List.of(state));
      }
    }
  }

  /// Installs the committed draft. After a crash, a second call finishes the work.
  Plan install() throws IOException {
    Draft draft = draft();
    Plan plan = Objects.requireNonNull(draft.committed());
    draft.install(plan);
    own.found(plan);
    draft.discard();
    return plan;
  }
}
