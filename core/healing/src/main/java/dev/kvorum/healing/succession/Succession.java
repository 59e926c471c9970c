package dev.kvorum.healing.succession;

import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.MemberSettings;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.env.World;
import dev.kvorum.healing.join.Obstacles;
import dev.kvorum.healing.join.StartState;
import dev.kvorum.healing.join.StartStatus;
import dev.kvorum.healing.join.StartupLinks;
import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.bootstrap.BackupAccess;
import dev.kvorum.member.bootstrap.Bootstrap;
import dev.kvorum.member.bootstrap.Startup;
import dev.kvorum.member.bootstrap.StartupException;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingLog;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.host.MemberContext;
import dev.kvorum.member.peer.PeerMethods;
import dev.kvorum.member.peer.PeerSettings;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A member's part in `etcdctl cluster`, from the beginning of its start to its stop.
///
/// Each member with a peer port has one, so that it stops when it hears of a successor. Only a member with
/// `--cluster-commands` takes part in plans. The starting thread calls the methods, unless they say otherwise.
public final class Succession {
  /// The directory of a founder's draft, in the data directory.
  public static final String DRAFT = "successor";

  /// In election timeouts: how long a member that is not ready waits for a leader before it accepts an operator.
  private static final int LEADER_WAIT = 3;

  /// Hears what concerns the ports of the member.
  public interface Listener {
    Listener NONE = new Listener() {};

    default void entered(StartState state) {}

    /// @param commands what even a member that is not ready must serve from now on, because it has data and has long
    ///     waited for a leader. Null when that ends
    default void leaderless(@Nullable CommandService commands) {}
  }

  private final World world;
  private final MemberConfig config;
  private final OwnState own;
  private final StateQueries queries;
  private final Founder founder;
  private final CommandService commands;
  private final Listener listener;
  private volatile StateQueries.Listener running = StateQueries.Listener.STARTING;
  private volatile boolean isClosed;
  private volatile long leaderSeenNanos;
  // Owned by the owner of `own`.
  private @Nullable Pledges pledges;
  private boolean isLeaderless;

  /// @param config the member's flags
  /// @param links are closed with this object
  /// @param backup null if the member has none
  public Succession(
      MemberContext context, MemberConfig config, StartupLinks links, @Nullable BackupAccess backup,
      Listener listener) {
    MemberSettings.Builder settings = PeerSettings.of(config);
    if (backup != null) {
      backup.describe(settings);
    }
    this.world = context.world();
    this.config = config;
    this.own = new OwnState(world, config, settings.build(), context.memory().keyBytesMax(), listener::entered);
    this.queries = new StateQueries(links, config, own, () -> running);
    this.founder = new Founder(world, config, own, queries, backup, this::isClosed);
    this.commands =
        new CommandService(world, queries, backup, new RootCheck(context.credentials()), this::leaderlessNanos);
    this.listener = listener;
    this.leaderSeenNanos = world.clock().nanos();
  }

  /// Any thread.
  public CommandService commands() {
    return commands;
  }

  /// Any thread.
  public StartStatus status() {
    return own.status();
  }

  /// Any thread.
  public Lineage lineage() {
    return own.lineage();
  }

  private Pledges pledges() {
    return Objects.requireNonNull(pledges);
  }

  // ---- During the start ----

  public void begin(HealingLog log) throws IOException {
    pledges = new Pledges(founder, log);
    own.load();
    status().begin();
  }

  /// For a member that starts as etcd does. It cannot replace its data, so it refuses to start on that of a replaced
  /// cluster.
  public Startup guard(Startup plain) {
    return (startWorld, startConfig, log) -> {
      begin(log);
      Startup.Result started = plain.open(startWorld, startConfig, log);
      Bootstrap boot = started.boot();
      try {
        own.match(boot);
        if (own.isReplaced(boot.clusterId())) {
          status().moveTo(StartState.FENCED);
          Obstacle fenced = Obstacles.replacedWithoutFlag(status().roles().describeReplacement(boot.clusterId()));
          log.report(HealingStep.FENCED, fenced.getWhy(), fenced.getNext());
          throw new StartupException(Obstacles.describe(fenced));
        }
      } catch (IOException | RuntimeException e) {
        boot.close();
        throw e;
      }
      status().moveTo(StartState.RUNNING);
      return started;
    };
  }

  public boolean hasCommittedPlan() throws IOException {
    return founder.draft().committed() != null;
  }

  public void installCommittedPlan() throws IOException {
    pledges().installCommittedPlan();
  }

  /// Before the data is opened.
  public void discardLeftovers() throws IOException {
    own.set(new Data.Opening());
    pledges().discardLeftovers();
  }

  public void serve(PeerMethods methods) {
    methods.answer(StateQueries.STATE, queries::answer);
  }

  /// @param boot null if the member has no usable data
  public void opened(@Nullable Bootstrap boot) throws IOException {
    if (boot != null) {
      own.match(boot);
    }
    own.measure();
    own.report("");
    if (!isPledged()) {
      own.set(Data.AtRest.of(boot, MemberState.Phase.WAITING));
    }
  }

  public boolean isPledged() {
    return Lineages.idOf(own.pledge()) != 0;
  }

  /// @param boot null if the member has no usable data. The caller then closes it
  public HeldPledge holdPledge(@Nullable Bootstrap boot) throws IOException {
    return pledges().hold(boot);
  }

  public void hear(List<MemberStatus> statuses) {
    statuses.forEach(status -> own.hear(status.getLineage()));
    noteLeader(statuses.stream().anyMatch(MemberStatus::getIsLeader));
  }

  /// Records a lineage or a plan that the member has heard of.
  ///
  /// @return whether the member must open its data anew
  public boolean followPeers() throws IOException {
    return pledges().adopt() || pledges().considerOffer();
  }

  /// Opens the client port for an operator, or closes it. On the thread that owns the lineage.
  public void noteLeader(boolean hasLeader) {
    if (hasLeader) {
      leaderSeenNanos = world.clock().nanos();
    }
    boolean acceptsOperator =
        config.healing().allowsCommands()
            && status().state().clients() != StartState.Clients.NONE
            && leaderlessNanos() >= LEADER_WAIT * config.raft().electionNanos()
            && own.data().rights() != null;
    if (isLeaderless != acceptsOperator) {
      isLeaderless = acceptsOperator;
      listener.leaderless(acceptsOperator ? commands : null);
    }
  }

  private long leaderlessNanos() {
    return world.clock().nanos() - leaderSeenNanos;
  }

  // ---- In the running member ----

  public RunningMember extension(MemberView local, MemberActions actions) {
    RunningMember member = new RunningMember(this, queries, pledges(), local, actions);
    running = member;
    return member;
  }

  boolean isClosed() {
    return isClosed;
  }

  /// Any thread. A second call does nothing.
  public void close() {
    isClosed = true;
    commands.close();
    queries.links().close();
  }
}
