package dev.kvorum.healing.succession;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.clusterpb.ClusterCommand.Kind;
import dev.kvorum.api.clusterpb.CommandRequest;
import dev.kvorum.api.clusterpb.CommandResponse;
import dev.kvorum.api.clusterpb.PlanSummary;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.env.World;
import dev.kvorum.member.bootstrap.BackupAccess;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.StateInventory;
import dev.kvorum.state.auth.AuthView;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Gathers the evidence for a plan, and keeps the plans that have not begun. Owned by the loop of [CommandService], and
/// blocks.
final class Planner {
  private static final int PLANS_MAX = 8;
  /// A command that is repeated later than this is a new one, unless its work is not complete.
  private static final long REPEAT_MILLIS = TimeUnit.HOURS.toMillis(1);
  private static final long PASSWORD_NANOS = TimeUnit.SECONDS.toNanos(10);
  /// Leaves room in 63 bits for thousands of further commands.
  private static final long BUMP_MAX = 1_000_000_000_000_000L;

  private final World world;
  private final StateQueries queries;
  private final @Nullable BackupQueries backup;
  private final RootCheck root;
  private final LongSupplier leaderlessNanos;
  /// The oldest first.
  private final List<Planned> plans = new ArrayList<>();

  /// A plan, and what it rests on.
  record Planned(Plan plan, ClusterSurvey survey, BackupEvidence evidence) {
    Planned described(AuthView rights, @Nullable StateInventory data) {
      PlanSummary.Builder summary = new PlanText(plan, survey, evidence).summary();
      if (plan.getResult().getCommand().getKind() != Kind.SWITCHOVER) {
        new PlanChanges(plan, survey, rights, data).addTo(summary);
      }
      return new Planned(plan.toBuilder().setSummary(summary).build(), survey, evidence);
    }
  }

  /// @param leaderlessNanos for how long this member has seen no leader
  Planner(
      World world, StateQueries queries, @Nullable BackupAccess store, RootCheck root, LongSupplier leaderlessNanos) {
    this.world = world;
    this.queries = queries;
    this.backup = store == null ? null : new BackupQueries(world, queries.config(), queries.links(), store);
    this.root = root;
    this.leaderlessNanos = leaderlessNanos;
  }

  CommandResponse.Builder plan(CommandRequest request, Caller caller, AuthView rights) throws IOException {
    ClusterCommand command = request.getCommand();
    requireValid(command);
    ClusterSurvey survey = queries.survey();
    PlanRules rules = new PlanRules(command, survey);
    rules.requireCurrentRights();
    Plan unfinished = rules.unfinished();
    if (unfinished != null && !isLongComplete(unfinished, survey)) {
      return withPlan(ProgressRules.running(PlanText.ofRepetition(unfinished, survey)), unfinished);
    }
    EndpointRules.requireOneCluster(request.getEndpointsList(), survey);
    rules.requireFitCluster();
    BackupEvidence evidence =
        backup != null && rules.readsBackup()
            ? backup.gather(command, survey, leaderlessNanos.getAsLong(), caller)
            : BackupEvidence.NONE;
    Plan plan = rules.plan(evidence, drawId(), drawId(), world.clock().wallMillis());
    Planned planned = keep(new Planned(plan, survey, evidence).described(rights, null));
    return withPlan(CommandResponse.newBuilder().setIsPreliminary(StagedData.isNeeded(plan)), planned.plan());
  }

  private static void requireValid(ClusterCommand command) {
    boolean hasSnapshot = command.getSnapshotBytes() != 0 || !command.getSnapshotSha256().isEmpty();
    boolean hasMoment = command.getRevision() != 0 || command.getTimeMillis() != 0;
    boolean readsHistory = hasMoment || !command.getHistory().isEmpty();
    boolean isValid =
        switch (command.getKind()) {
          case RESTORE ->
              hasSnapshot
                  ? !readsHistory && command.getSnapshotBytes() > 0 && command.getSnapshotSha256().size() == 32
                  : readsHistory;
          case RECOVER -> !hasSnapshot && !hasMoment && !command.getRevokesLeases();
          case SWITCHOVER -> !hasSnapshot && !readsHistory;
          case UNSPECIFIED, UNRECOGNIZED -> false;
        };
    boolean isBumpValid = command.getBumpRevision() >= 0 && command.getBumpRevision() <= BUMP_MAX;
    if (!isValid || !isBumpValid || (readsHistory && command.getIgnoresBackup())) {
      throw EtcdException.of(GrpcCode.INVALID_ARGUMENT, "the command is not valid");
    }
  }

  private boolean isLongComplete(Plan plan, ClusterSurvey survey) {
    StateQueries.Replies replies = new StateQueries.Replies(survey.reached(), List.of());
    return world.clock().wallMillis() - plan.getResult().getPlannedAtMillis() > REPEAT_MILLIS
        && new ProgressRules(plan, replies, true).haveAllJoined();
  }

  private long drawId() {
    return world.random().nextLong(1, Long.MAX_VALUE);
  }

  /// Completes a preliminary plan.
  ///
  /// @param data null if it could not be read
  CommandResponse.Builder complete(
      Planned preliminary, @Nullable StateInventory data, CommandRequest request, Caller caller, AuthView rights)
      throws IOException {
    if (!request.getCommand().getAcceptsAuthChange()) {
      requireSameAccess(data, request, caller, rights);
    }
    return withPlan(CommandResponse.newBuilder(), keep(preliminary.described(rights, data)).plan());
  }

  private void requireSameAccess(@Nullable StateInventory data, CommandRequest request, Caller caller, AuthView rights)
      throws InterruptedIOException {
    String override = ". If that is intended, add --accept-auth-change";
    if (data == null && rights.isEnabled()) {
      throw PlanRules.refusal(
          "this member lacks the memory to read the data while it serves, so the users and the authentication may"
              + " change" + override);
    } else if (data != null && rights.isEnabled() && !data.auth().isEnabled()) {
      throw PlanRules.refusal("the data has authentication off, so every client could then change all keys" + override);
    } else if (data != null && !isRoot(data.auth(), request, caller)) {
      String advice = rights.isEnabled() ? "Make sure that you know" : "Add --user root, with";
      throw PlanRules.refusal(
          "the data has authentication on, and its users would refuse your credentials, also for another restore. "
              + advice + " the root password of that moment" + override);
    }
  }

  private boolean isRoot(AuthView rights, CommandRequest request, Caller caller) throws InterruptedIOException {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    root.check(
        rights, request, caller, user -> {}, Reply.of(user -> result.complete(true), why -> result.complete(false)));
    queries.links().await(result, PASSWORD_NANOS);
    return result.getNow(false);
  }

  private Planned keep(Planned planned) {
    forget(planned.plan());
    plans.add(planned);
    if (plans.size() > PLANS_MAX) {
      plans.removeFirst();
    }
    return planned;
  }

  /// Null if another member has made the plan, or it has begun.
  @Nullable Planned find(Plan plan) {
    return plans.stream().filter(each -> each.plan().getResult().equals(plan.getResult())).findFirst().orElse(null);
  }

  void forget(Plan plan) {
    plans.removeIf(each -> Lineages.idOf(each.plan()) == Lineages.idOf(plan));
  }

  private static CommandResponse.Builder withPlan(CommandResponse.Builder response, Plan plan) {
    return response.setPlan(plan.toByteString()).setSummary(plan.getSummary());
  }
}
