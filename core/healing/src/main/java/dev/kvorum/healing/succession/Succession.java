package dev.kvorum.healing.succession;

import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.Machine;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.env.Loop;
import dev.kvorum.env.World;
import dev.kvorum.healing.health.HealthReader;
import dev.kvorum.healing.join.Demotion;
import dev.kvorum.healing.join.Roles;
import dev.kvorum.healing.join.StartHooks;
import dev.kvorum.healing.join.StartHooks.StartAgainException;
import dev.kvorum.healing.join.StartupLinks;
import dev.kvorum.healing.join.Statuses;
import dev.kvorum.member.Extension;
import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.access.Credentials;
import dev.kvorum.member.bootstrap.BackupAccess;
import dev.kvorum.member.bootstrap.Bootstrap;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingLog;
import dev.kvorum.member.peer.PeerMethods;
import dev.kvorum.member.peer.PeerState;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.membership.ClusterMember;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member's part in `etcdctl cluster`, from the beginning of its start to its stop.
///
/// A member stops serving by a restart, so a pledge is always held during a start, with the files at rest. A member
/// without `--cluster-commands` takes part in no command. Once it has a lineage, it still follows that and later ones.
public final class Succession implements StartHooks {
  /// The directory of a founder's draft, in the data directory.
  public static final String DRAFT = "successor";

  private static final Logger LOG = LoggerFactory.getLogger(Succession.class);
  /// In election timeouts: how long a member that is not ready waits for a leader before it accepts an operator.
  private static final int LEADER_WAIT = 3;
  private static final long STOP_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final World world;
  private final MemberConfig config;
  private final OwnState own;
  private final Machines machines;
  private final Founder founder;
  private final CommandService commands;
  private final Consumer<@Nullable CommandService> onLeaderless;
  private final Set<List<String>> openCalls = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Loop loop;
  private volatile Runnable wake = () -> {};
  private volatile boolean isClosed;
  // Owned by the owner of `own`.
  private @Nullable Pledges pledges;
  private long leaderSeenNanos;
  private boolean isLeaderless;

  /// @param config the member's flags
  /// @param links are closed with this object
  /// @param backup null if the member has none
  /// @param onLeaderless gets [#commands] when the member has data and has long waited for a leader, and null when that
  ///     ends. Meanwhile even a member that is not ready must accept these calls
  public Succession(
      World world, MemberConfig config, StartupLinks links, @Nullable BackupAccess backup, Credentials credentials,
      Consumer<@Nullable CommandService> onLeaderless) {
    this.world = world;
    this.config = config;
    this.own = new OwnState(world, config, backup != null);
    this.machines = new Machines(links, config, own, () -> wake.run());
    this.founder = new Founder(world, config, own, machines, backup, () -> isClosed);
    this.commands = new CommandService(world, machines, backup, new RootCheck(credentials));
    this.onLeaderless = onLeaderless;
    this.leaderSeenNanos = world.clock().nanos();
  }

  public CommandService commands() {
    return commands;
  }

  public Roles roles() {
    return new Roles(config, own::lineage);
  }

  private boolean isActive() {
    return config.healing().allowsCommands() || own.lineage().getPlanId() != 0;
  }

  private Pledges pledges() {
    return Objects.requireNonNull(pledges);
  }

  // ---- During the start ----

  @Override
  public Lineage lineage() {
    return own.lineage();
  }

  @Override
  public boolean begin(HealingLog log) throws IOException {
    if (pledges == null) {
      pledges = new Pledges(founder, log);
    }
    return pledges().resume(() -> noteLeader(false));
  }

  @Override
  public void serve(PeerMethods methods) {
    if (config.healing().allowsCommands()) {
      methods.answer(Machines.STATE, machines::answer);
    }
  }

  @Override
  public void opened(@Nullable Bootstrap boot) throws IOException {
    if (boot != null) {
      own.match(boot);
    }
    if (Lineages.idOf(own.pledge()) != 0) {
      pledges().stop(boot);
      throw new StartAgainException();
    }
    own.set(Data.AtRest.of(boot, MemberState.Phase.WAITING));
    own.measure();
    own.report("");
  }

  @Override
  public void heard(List<MemberStatus> statuses) throws IOException {
    if (isActive()) {
      statuses.forEach(status -> own.hear(status.getLineage()));
      noteLeader(statuses.stream().anyMatch(MemberStatus::getIsLeader));
      if (pledges().adopt() || pledges().considerOffer(false)) {
        throw new StartAgainException();
      }
    }
  }

  @Override
  public void waits(@Nullable Obstacle obstacle) {
    own.report(obstacle == null ? "" : obstacle.getWhy() + "; " + obstacle.getNext());
  }

  private void noteLeader(boolean hasLeader) {
    if (hasLeader) {
      leaderSeenNanos = world.clock().nanos();
    }
    boolean isLong = world.clock().nanos() - leaderSeenNanos >= LEADER_WAIT * config.raft().electionNanos();
    if (isLeaderless != (isLong && config.healing().allowsCommands() && own.data().rights() != null)) {
      isLeaderless = !isLeaderless;
      onLeaderless.accept(isLeaderless ? commands : null);
    }
  }

  // ---- In the running member ----

  public Extension extension(MemberView local, MemberActions actions) {
    return new Extension() {
      @Override
      public void start() {
        if (isActive()) {
          run(local, actions);
        } else {
          machines.links().close();
        }
      }

      @Override
      public void stop(boolean hasApplyLoopEnded) throws InterruptedException {
        close();
        Loop owner = loop;
        if (owner != null) {
          owner.awaitStopped(STOP_NANOS); // a thread that still waits for the backup is left to end by itself
        }
      }
    };
  }

  private void run(MemberView local, MemberActions actions) {
    Loop owner = world.loops().loop("succession", Integer.MAX_VALUE, () -> {}, this::failed);
    loop = owner;
    own.set(new Data.Running(local, local.position().index()));
    own.report("");
    wake = () -> owner.execute(() -> step(local, actions));
    if (config.healing().allowsCommands()) {
      local.answer(Machines.STATE, machines::answer);
    }
    new Demotion(local, actions, new HealthReader(local), roles()).start();
    owner.execute(() -> round(owner, local, actions));
  }

  private void round(Loop timer, MemberView local, MemberActions actions) {
    for (PeerState peer : local.peers().peers()) {
      MemberStatus status = peer.status();
      if (status != null && status.hasLineage()) {
        own.hear(status.getLineage());
      }
    }
    noteLeader(own.now().getHasLeader());
    step(local, actions);
    callAbsentMachines(local);
    timer.schedule(local.electionNanos(), () -> round(timer, local, actions));
  }

  private void step(MemberView local, MemberActions actions) {
    if (isClosed || !(own.data() instanceof Data.Running)) {
      return;
    }
    boolean mustStop = false;
    try {
      mustStop = own.hasHeardOfSuccessor(local.clusterId()); // also if the disk is too full to record that
      pledges().adopt();
      mustStop =
          mustStop
              || own.lineage().getAncestorIdsList().contains(local.clusterId())
              || pledges().considerOffer(local.storage().hasMemoryForCopy());
    } catch (IOException | RuntimeException e) {
      failed(e);
    }
    if (mustStop) {
      own.set(new Data.Opening());
      actions.abandon();
    }
  }

  /// A machine that is no member may run an ancestor, or be empty and about to found a cluster.
  private void callAbsentMachines(MemberView local) {
    List<ClusterMember> members = local.state().membership().members();
    for (Machine machine : own.lineage().getMachinesList()) {
      List<String> urls = List.copyOf(machine.getPeerUrlsList());
      if (Statuses.memberAt(members, urls) == null && openCalls.add(urls)) {
        machines.ask(
            urls, machines.query(),
            Reply.after(() -> openCalls.remove(urls), Reply.of(state -> own.hear(state.getLineage()), why -> {})));
      }
    }
  }

  private void failed(Throwable cause) {
    if (!isClosed) {
      LOG.atWarn().addKeyValue("error", cause.toString()).log("failed to take part in `etcdctl cluster`");
    }
  }

  /// For a start that has failed. A second call does nothing.
  public void close() {
    isClosed = true;
    commands.close();
    machines.links().close();
    Loop running = loop;
    if (running != null) {
      running.stop();
    }
  }
}
