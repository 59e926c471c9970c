package dev.kvorum.healing.succession;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.clusterpb.ClusterCommand.Kind;
import dev.kvorum.api.clusterpb.CommandRequest;
import dev.kvorum.api.clusterpb.CommandResponse;
import dev.kvorum.api.clusterpb.PlanSummary;
import dev.kvorum.api.healingpb.Lineage;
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
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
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
  private static final int JOIN_WAIT = 30;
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

  private record Stage(long planId, boolean hasTakenEffect) {}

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
            onUser.accept(user);
            if (!worker.offer(() -> answer(request, caller, reply))) {
              reply.refuse(PlanRules.notNow(config.name() + " is busy with other commands, or stopping"));
            }
          };
      root.check(rights, request, caller, Reply.of(admitted, reply::refuse));
    }
  }

  private void answer(CommandRequest request, Caller caller, Reply<CommandResponse> reply) {
    try {
      if (caller.hasEnded()) {
        throw PlanRules.notNow("the caller has gone");
      }
      reply.complete((request.getPlan().isEmpty() ? plan(request.getCommand()) : proceed(request)).build());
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

  private CommandResponse.Builder plan(ClusterCommand command) throws IOException {
    requireValid(command);
    PlanRules rules = new PlanRules(command, machines.survey());
    rules.requireCurrentRights();
    Plan unfinished = rules.unfinished();
    if (unfinished != null) {
      return withPlan(ProgressRules.running("this " + Lineages.nameOf(command) + " has begun earlier"), unfinished);
    }
    rules.requireFitCluster();
    List<String> warnings = new ArrayList<>();
    List<Long> clusterIds = Lineages.clusterIds(rules.survey().lineage());
    BackupAccess.Point point = null;
    if (backup != null && rules.readsBackup()) {
      point = command.getKind() == Kind.RESTORE ? backup.find(command, clusterIds) : end(backup, clusterIds, warnings);
    }
    Plan steps = rules.plan(point, drawId(), drawId());
    PlanSummary.Builder summary = new PlanText(steps, rules.survey(), point).summary().addAllWarnings(warnings);
    Plan plan = steps.toBuilder().setSummary(summary).build();
    plans.add(plan);
    if (plans.size() > PLANS_MAX) {
      plans.removeFirst();
    }
    return withPlan(CommandResponse.newBuilder(), plan);
  }

  private long drawId() {
    return world.random().nextLong(1, Long.MAX_VALUE);
  }

  private static CommandResponse.Builder withPlan(CommandResponse.Builder response, Plan plan) {
    return response.setPlan(plan.toByteString()).setSummary(plan.getSummary());
  }

  private BackupAccess.@Nullable Point end(BackupAccess store, List<Long> clusterIds, List<String> warnings)
      throws InterruptedIOException {
    CompletableFuture<Optional<BackupAccess.Point>> end = new CompletableFuture<>();
    AtomicReference<String> failure = new AtomicReference<>("the store does not answer");
    Loop reader = newLoop("backup-end");
    reader.execute(
        () -> {
          try {
            end.complete(Optional.ofNullable(store.end(clusterIds)));
          } catch (IOException | RuntimeException e) {
            failure.set(e instanceof IOException io ? FailureReason.sentence(io) : e.toString());
            end.cancel(false);
          }
        });
    reader.stop();
    machines.links().await(end, STORE_WAIT * config.raft().electionNanos());
    if (end.state() == Future.State.SUCCESS) {
      return end.resultNow().orElse(null);
    }
    warnings.add("The backup may hold later writes, but cannot be read: " + failure.get() + ".");
    return null;
  }

  private CommandResponse.Builder proceed(CommandRequest request) throws IOException {
    Plan plan = Plan.parseFrom(request.getPlan());
    ClusterCommand command = plan.getResult().getCommand();
    if (!command.equals(request.getCommand())) {
      throw EtcdException.of(GrpcCode.INVALID_ARGUMENT, "the plan is that of another command");
    } else if (request.getIsReported()) {
      Lineage result = machines.askParticipants(plan, machines.query()).resultOf(plan);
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
    Machines.Replies replies = machines.askParticipants(plan, machines.query());
    Stage stage = new Stage(Lineages.idOf(plan), replies.resultOf(plan) != null);
    if (!stage.equals(followed)) {
      followed = stage;
      followedSinceNanos = world.clock().nanos();
    }
    boolean isOverdue = world.clock().nanos() - followedSinceNanos >= JOIN_WAIT * config.raft().electionNanos();
    return new ProgressRules(plan, replies, isOverdue).decide();
  }

  void close() {
    if (loop != null) {
      loop.stop();
    }
  }
}
