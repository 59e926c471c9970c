package dev.kvorum.healing.succession;

import com.google.protobuf.ByteString;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.clusterpb.ClusterCommand.Kind;
import dev.kvorum.api.clusterpb.CommandRequest;
import dev.kvorum.api.clusterpb.CommandResponse;
import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.api.healingpb.StateQuery;
import dev.kvorum.env.FailureReason;
import dev.kvorum.env.Loop;
import dev.kvorum.env.World;
import dev.kvorum.member.bootstrap.BackupAccess;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.StateInventory;
import dev.kvorum.state.auth.AuthView;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Answers `etcdctl cluster`: makes a plan, begins it, and reports its progress. The work itself goes on without the
/// caller. Thread-safe. One call runs at a time, on a loop that waits for the other members and the backup.
public final class CommandService {
  private static final int WAITING_MAX = 32;
  /// In election timeouts: a plan is overdue when it has not left a [Stage] for so long.
  private static final int OVERDUE_WAIT = 10;

  private final World world;
  private final MemberConfig config;
  private final StateQueries queries;
  private final OwnState own;
  private final RootCheck root;
  private final @Nullable Loop loop;
  // Owned by the loop.
  private final Planner planner;
  private final @Nullable Staging staging;
  /// What the last question about progress has found, and since when.
  private @Nullable Stage followed;
  private long followedSinceNanos;

  private record Stage(long planId, boolean hasTakenEffect, List<String> answering) {}

  /// @param leaderlessNanos for how long this member has seen no leader
  CommandService(
      World world, StateQueries queries, @Nullable BackupAccess backup, RootCheck root, LongSupplier leaderlessNanos) {
    this.world = world;
    this.config = queries.config();
    this.queries = queries;
    this.own = queries.own();
    this.root = root;
    this.planner = new Planner(world, queries, backup, root, leaderlessNanos);
    boolean isOn = config.healing().allowsCommands();
    this.loop = isOn ? world.loops().loop("cluster-commands", WAITING_MAX, () -> {}, bug -> {}) : null;
    this.staging = loop == null ? null : new Staging(new DataCheck(world, config, own, backup), queries.links(), loop);
  }

  /// What a member without `--cluster-commands` answers.
  public static EtcdException notAllowed() {
    return PlanRules.refusal("`etcdctl cluster` needs --self-heal and --cluster-commands on all members");
  }

  /// @param onUser hears the authenticated user
  public void run(CommandRequest request, Caller caller, Consumer<Login> onUser, Reply<CommandResponse> reply) {
    AuthView rights = own.data().rights();
    Loop worker = loop;
    if (worker == null) {
      reply.refuse(notAllowed());
    } else if (rights == null) {
      reply.refuse(PlanRules.notNow(config.name() + " is starting or stopping, or has no data"));
    } else {
      Consumer<String> admitted =
          user -> {
            if (request.getWantsIdentity()) {
              ByteString identity = EndpointRules.identityOf(own.now().build());
              reply.complete(CommandResponse.newBuilder().setIdentity(identity).build());
            } else if (!worker.offer(() -> answer(request, caller, rights, reply))) {
              reply.refuse(PlanRules.notNow(config.name() + " is busy with other commands, or stopping"));
            }
          };
      root.check(rights, request, caller, onUser, Reply.of(admitted, reply::refuse));
    }
  }

  private void answer(CommandRequest request, Caller caller, AuthView rights, Reply<CommandResponse> reply) {
    try {
      if (caller.hasEnded()) {
        throw PlanRules.notNow("the caller has gone");
      }
      boolean hasPlan = !request.getPlan().isEmpty();
      reply.complete((hasPlan ? proceed(request, caller, rights) : planner.plan(request, caller, rights)).build());
    } catch (EtcdException refusal) {
      reply.refuse(refusal);
    } catch (IOException e) {
      reply.refuse(PlanRules.refusal(FailureReason.sentence(e)));
    } catch (RuntimeException bug) {
      reply.refuse(EtcdException.of(GrpcCode.INTERNAL, bug.toString()));
    }
  }

  private CommandResponse.Builder proceed(CommandRequest request, Caller caller, AuthView rights) throws IOException {
    Plan plan = Plan.parseFrom(request.getPlan());
    Planner.Planned planned = planner.find(plan);
    if (!plan.getResult().getCommand().equals(request.getCommand())) {
      throw EtcdException.of(GrpcCode.INVALID_ARGUMENT, "the plan is that of another command");
    } else if (!Lineages.areRelated(Lineages.of(own.now().build()), plan.getResult())) {
      throw PlanRules.notNow(config.name() + " belongs to another cluster than the plan");
    } else if (request.getIsReported()) {
      return noteReported(plan);
    } else if (planned == null && request.getWantsComparison()) {
      throw EtcdException.of(GrpcCode.ABORTED, config.name() + " has restarted; repeat the command");
    } else if (planned == null) {
      return progress(plan);
    }
    Staging data = Objects.requireNonNull(staging);
    CommandResponse.Builder waiting = StagedData.isNeeded(plan) ? data.receive(planned.plan(), request) : null;
    if (waiting != null) {
      return waiting;
    } else if (request.getWantsComparison() && StagedData.isNeeded(plan)) {
      return compare(data, planned, request, caller, rights);
    } else if (request.getWantsComparison()) {
      throw EtcdException.of(GrpcCode.INVALID_ARGUMENT, "the plan is not preliminary");
    }
    data.abandon();
    return begin(planned.plan());
  }

  private CommandResponse.Builder compare(
      Staging data, Planner.Planned planned, CommandRequest request, Caller caller, AuthView rights)
      throws IOException {
    Background<Optional<StateInventory>> reading = data.read(planned);
    if (!reading.await(queries.links(), config.raft().electionNanos())) {
      return ProgressRules.running(reading.activity().isEmpty() ? "" : config.name() + " is " + reading.activity());
    }
    Optional<StateInventory> inventory;
    try {
      inventory = reading.result();
    } catch (IOException | EtcdException e) {
      data.discard();
      throw PlanRules.refusal(PlanText.ofFailedPreparation(planned.plan(), config.name(), e));
    }
    return planner.complete(planned, inventory.orElse(null), request, caller, rights);
  }

  private CommandResponse.Builder begin(Plan plan) throws IOException {
    planner.forget(plan);
    if (plan.getResult().getCommand().getKind() == Kind.SWITCHOVER) {
      queries.spread(plan.getResult());
    } else {
      queries.askAll(List.of(plan.getFounderUrlsList()), queries.offer(plan));
    }
    return CommandResponse.newBuilder().setState(CommandResponse.State.BEGUN);
  }

  private CommandResponse.Builder noteReported(Plan plan) throws IOException {
    Lineage result = queries.askKnown(plan, queries.query()).resultOf(plan);
    if (result != null) {
      queries.spread(result.toBuilder().setIsReported(true).build());
    }
    return CommandResponse.newBuilder().setState(CommandResponse.State.DONE);
  }

  private CommandResponse.Builder progress(Plan plan) throws IOException {
    StateQuery query = queries.query().toBuilder().setWriteCheckFor(Lineages.idOf(plan)).build();
    StateQueries.Replies replies = queries.askKnown(plan, query);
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
