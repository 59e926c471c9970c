package dev.kvorum.healing.succession;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.clusterpb.ClusterCommand.Kind;
import dev.kvorum.api.clusterpb.CommandRequest;
import dev.kvorum.api.clusterpb.CommandResponse;
import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.env.Cancellable;
import dev.kvorum.env.FailureReason;
import dev.kvorum.env.Loop;
import dev.kvorum.env.World;
import dev.kvorum.member.bootstrap.BackupAccess;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.auth.AuthView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Answers `etcdctl cluster`: makes a plan, begins it, and reports its progress. The work itself goes on without the
/// caller. Thread-safe. One call runs at a time, on a loop that waits for the other members and the backup.
public final class CommandService {
  private static final int WAITING_MAX = 32;
  private static final int PLANS_MAX = 8;
  /// In election timeouts: how long a recovery waits for the store, which may have been lost too.
  private static final int STORE_WAIT = 5;
  /// In election timeouts: a plan is overdue when it has not left a [Stage] for so long.
  private static final int OVERDUE_WAIT = 10;
  /// A command that is repeated later than this is a new one, unless its work is not complete.
  private static final long REPEAT_MILLIS = TimeUnit.HOURS.toMillis(1);
  private static final long UPLOAD_IDLE_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final World world;
  private final MemberConfig config;
  private final Machines machines;
  private final OwnState own;
  private final @Nullable BackupAccess backup;
  private final RootCheck root;
  private final @Nullable Loop loop;
  // Owned by the loop.
  /// Those that have not begun, the oldest first.
  private final List<Plan> plans = new ArrayList<>();
  private Cancellable uploadExpiry = () -> {};
  /// What the last question about progress has found, and since when.
  private @Nullable Stage followed;
  private long followedSinceNanos;

  private record Stage(long planId, boolean hasTakenEffect, List<String> answering) {}

  CommandService(World world, Machines machines, @Nullable BackupAccess backup, RootCheck root) {
    this.world = world;
    this.config = machines.config();
    this.machines = machines;
    this.own = machines.own();
    this.backup = backup;
    this.root = root;
    this.loop = config.healing().allowsCommands() ? newLoop("cluster-commands") : null;
  }

  private Loop newLoop(String name) {
    return world.loops().loop(name, WAITING_MAX, () -> {}, bug -> {});
  }

  /// What a member without `--cluster-commands` answers.
  public static EtcdException notAllowed() {
    return PlanRules.refusal("`etcdctl cluster` needs --self-heal and --cluster-commands on all members");
  }

  /// @param onUser hears the authenticated user
  public void run(CommandRequest request, Caller caller, Consumer<String> onUser, Reply<CommandResponse> reply) {
    AuthView rights = own.data().rights();
    Loop worker = loop;
    if (worker == null) {
      reply.refuse(notAllowed());
    } else if (rights == null) {
      reply.refuse(PlanRules.notNow(config.name() + " is starting or stopping, or has no data"));
    } else {
      Consumer<String> admitted =
          user -> {
            if (!worker.offer(() -> answer(request, caller, reply))) {
              reply.refuse(PlanRules.notNow(config.name() + " is busy with other commands, or stopping"));
            }
          };
      root.check(rights, request, caller, onUser, Reply.of(admitted, reply::refuse));
    }
  }

  private void answer(CommandRequest request, Caller caller, Reply<CommandResponse> reply) {
    try {
      if (caller.hasEnded()) {
        throw PlanRules.notNow("the caller has gone");
      }
      reply.complete((request.getPlan().isEmpty() ? plan(request.getCommand(), caller) : proceed(request)).build());
    } catch (EtcdException refusal) {
      reply.refuse(refusal);
    } catch (IOException e) {
      reply.refuse(PlanRules.refusal(FailureReason.sentence(e)));
    } catch (RuntimeException bug) {
      reply.refuse(EtcdException.of(GrpcCode.INTERNAL, bug.toString()));
    }
  }

  private static void requireValid(ClusterCommand command) {
    boolean hasSnapshot = command.getSnapshotBytes() != 0 || !command.getSnapshotSha256().isEmpty();
    boolean hasMoment = command.getRevision() != 0 || command.getTimeMillis() != 0 || !command.getHistory().isEmpty();
    boolean isValid =
        switch (command.getKind()) {
          case RESTORE ->
              hasSnapshot
                  ? !hasMoment && command.getSnapshotBytes() > 0 && command.getSnapshotSha256().size() == 32
                  : hasMoment;
          case RECOVER, SWITCHOVER -> !hasSnapshot && !hasMoment;
          case UNSPECIFIED, UNRECOGNIZED -> false;
        };
    if (!isValid) {
      throw EtcdException.of(GrpcCode.INVALID_ARGUMENT, "the command is not valid");
    }
  }

  private CommandResponse.Builder plan(ClusterCommand command, Caller caller) throws IOException {
    requireValid(command);
    PlanRules rules = new PlanRules(command, machines.survey());
    rules.requireCurrentRights();
    Plan unfinished = rules.unfinished();
    if (unfinished != null && !isLongComplete(unfinished, rules.survey())) {
      return withPlan(ProgressRules.running(PlanText.ofRepetition(unfinished, rules.survey())), unfinished);
    }
    rules.requireFitCluster();
    List<Long> clusterIds = Lineages.clusterIds(rules.survey().lineage());
    BackupAccess.Point point = null;
    if (backup != null && rules.readsBackup()) {
      point = command.getKind() == Kind.RESTORE ? find(backup, command, clusterIds, caller) : end(backup, clusterIds);
    }
    Plan steps = rules.plan(point, drawId(), drawId());
    Plan plan =
        steps.toBuilder()
            .setSummary(new PlanText(steps, rules.survey(), point).summary())
            .setResult(steps.getResult().toBuilder().setPlannedAtMillis(world.clock().wallMillis()))
            .build();
    plans.add(plan);
    if (plans.size() > PLANS_MAX) {
      plans.removeFirst();
    }
    return withPlan(CommandResponse.newBuilder(), plan);
  }

  private boolean isLongComplete(Plan plan, ClusterSurvey survey) {
    Machines.Replies replies = new Machines.Replies(survey.reached(), List.of());
    return world.clock().wallMillis() - plan.getResult().getPlannedAtMillis() > REPEAT_MILLIS
        && new ProgressRules(plan, replies, true).decide().getState() == CommandResponse.State.DONE;
  }

  private long drawId() {
    return world.random().nextLong(1, Long.MAX_VALUE);
  }

  private static CommandResponse.Builder withPlan(CommandResponse.Builder response, Plan plan) {
    return response.setPlan(plan.toByteString()).setSummary(plan.getSummary());
  }

  private BackupAccess.@Nullable Point find(
      BackupAccess store, ClusterCommand command, List<Long> clusterIds, Caller caller) throws IOException {
    return read(() -> store.find(command, clusterIds), caller::hasEnded);
  }

  private BackupAccess.@Nullable Point end(BackupAccess store, List<Long> clusterIds) {
    long deadlineNanos = world.clock().nanos() + STORE_WAIT * config.raft().electionNanos();
    try {
      return read(() -> store.end(clusterIds), () -> world.clock().nanos() - deadlineNanos >= 0);
    } catch (IOException e) {
      throw PlanRules.notNow(
          "the backup may hold later writes, but cannot be read: " + FailureReason.sentence(e) + ". Repair that, or add"
              + " --ignore-backup");
    }
  }

  /// Reads on a thread of its own, so that a store which hangs does not keep the next command waiting.
  private BackupAccess.@Nullable Point read(Callable<BackupAccess.@Nullable Point> query, BooleanSupplier givesUp)
      throws IOException {
    CompletableFuture<BackupAccess.@Nullable Point> result = new CompletableFuture<>();
    Loop reader = newLoop("backup-read");
    reader.execute(
        () -> {
          try {
            result.complete(query.call());
          } catch (Exception e) {
            result.completeExceptionally(e);
          }
        });
    reader.stop();
    while (!result.isDone() && !givesUp.getAsBoolean()) {
      machines.links().await(result, config.raft().electionNanos());
    }
    return switch (result.state()) {
      case SUCCESS -> result.resultNow();
      case FAILED -> throw result.exceptionNow() instanceof IOException e ? e : new IOException(result.exceptionNow());
      case RUNNING, CANCELLED -> throw new IOException("the store does not answer");
    };
  }

  private CommandResponse.Builder proceed(CommandRequest request) throws IOException {
    Plan plan = Plan.parseFrom(request.getPlan());
    ClusterCommand command = plan.getResult().getCommand();
    if (!command.equals(request.getCommand())) {
      throw EtcdException.of(GrpcCode.INVALID_ARGUMENT, "the plan is that of another command");
    } else if (request.getIsReported()) {
      Lineage result = machines.askKnown(plan).resultOf(plan);
      if (result != null) {
        machines.spread(result.toBuilder().setIsReported(true).build());
      }
      return CommandResponse.newBuilder().setState(CommandResponse.State.DONE);
    } else if (!plans.contains(plan)) {
      return progress(plan);
    }
    if (command.getSnapshotBytes() > 0) {
      long offset = receive(request);
      if (offset < command.getSnapshotBytes()) {
        return CommandResponse.newBuilder().setState(CommandResponse.State.NEEDS_DATA).setOffset(offset);
      }
    }
    plans.remove(plan);
    if (command.getKind() == Kind.SWITCHOVER) {
      machines.spread(plan.getResult());
    } else {
      machines.askAll(List.of(plan.getFounderUrlsList()), machines.offer(plan));
    }
    return CommandResponse.newBuilder().setState(CommandResponse.State.BEGUN);
  }

  private long receive(CommandRequest request) throws IOException {
    uploadExpiry.cancel();
    uploadExpiry = Objects.requireNonNull(loop).schedule(UPLOAD_IDLE_NANOS, this::discardUpload);
    try {
      return new Upload(world.disk(), config, request.getCommand()).append(request.getOffset(), request.getData());
    } catch (IOException e) {
      discardUpload();
      throw e;
    }
  }

  private void discardUpload() {
    try {
      Upload.discardAll(world.disk(), config);
    } catch (IOException e) {
      // the next start discards it
    }
  }

  private CommandResponse.Builder progress(Plan plan) throws IOException {
    Machines.Replies replies = machines.askKnown(plan);
    List<String> answering = replies.states().stream().map(MemberState::getName).toList();
    Stage stage = new Stage(Lineages.idOf(plan), replies.resultOf(plan) != null, answering);
    if (!stage.equals(followed)) {
      followed = stage;
      followedSinceNanos = world.clock().nanos();
    }
    boolean isOverdue = world.clock().nanos() - followedSinceNanos >= OVERDUE_WAIT * config.raft().electionNanos();
    return new ProgressRules(plan, replies, isOverdue).decide();
  }

  void close() {
    if (loop != null) {
      loop.stop();
    }
  }
}
