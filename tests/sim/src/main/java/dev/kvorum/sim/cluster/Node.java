package dev.kvorum.sim.cluster;

import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.backup.ship.BackupStatus;
import dev.kvorum.backup.ship.ContinuousBackup;
import dev.kvorum.healing.join.StartState;
import dev.kvorum.healing.succession.CommandService;
import dev.kvorum.healing.succession.Succession;
import dev.kvorum.member.Member;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.bootstrap.DamagedDataException;
import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.member.config.ClusterOptions;
import dev.kvorum.member.config.HealingOptions;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingEvent;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.host.Lifecycle;
import dev.kvorum.member.host.MemberContext;
import dev.kvorum.member.host.RaftTap;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.raft.ConfState;
import dev.kvorum.raft.Entry;
import dev.kvorum.sim.Excuse;
import dev.kvorum.sim.Finding;
import dev.kvorum.sim.net.SimLinks;
import dev.kvorum.sim.world.LatentDisk;
import dev.kvorum.sim.world.Promise;
import dev.kvorum.sim.world.Scheduler;
import dev.kvorum.sim.world.SimClock;
import dev.kvorum.sim.world.SimHost;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.simdisk.Survival;
import dev.kvorum.state.ApplyOutcome;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MembershipView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A machine: one disk, one clock, and now and then a process with a member in it.
public final class Node {
  private static final long STOP_NANOS = TimeUnit.SECONDS.toNanos(20);
  private static final long MEMORY_BYTES = 256L << 20;

  /// What the machine does now.
  public enum Phase {
    DOWN,
    STARTING,
    UP,
    STOPPING,
    /// Its member has given up, as it must when its disk fails.
    HALTED,
    /// Out of the cluster for good.
    REMOVED
  }

  private final Cluster cluster;
  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final String name;
  private final SimDisk disk = Databases.disk();
  private final SimClock clock;
  private final long address;
  private final @Nullable RemoteCluster remote;
  private MemberConfig config;
  private Phase phase = Phase.DOWN;
  private @Nullable SimHost host;
  private @Nullable LatentDisk latent;
  private @Nullable SimLinks links;
  private @Nullable Member member;
  private @Nullable Succession succession;
  private @Nullable MemberView memberView;
  /// Whether the client port of a member that is not ready accepts an operator.
  private boolean acceptsOperator;
  private StartState state = StartState.OPENING;
  private ConfState configuration = ConfState.EMPTY;
  private boolean ready;
  private boolean everReady;
  private boolean diskSpoilt;
  private boolean healed;
  private boolean startsAgain;
  private long id;

  /// The last ID under which an entry was applied here. A founder can lose power before its first entry is durable.
  private long idWithData;

  private int lives;
  private long applyNanosPerCost;
  private long appliedCost;
  private long leasesRenewed;

  Node(
      Cluster cluster,
      SplittableRandom random,
      String name,
      SimClock clock,
      long address,
      MemberConfig config,
      @Nullable RemoteCluster remote) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.random = random;
    this.name = name;
    this.clock = clock;
    this.address = address;
    this.id = address;
    this.config = config;
    this.remote = remote;
  }

  public String name() {
    return name;
  }

  /// Where the network reaches this machine.
  public long address() {
    return address;
  }

  public MemberConfig config() {
    return config;
  }

  /// Changes the flags for the next start.
  void configure(UnaryOperator<ClusterOptions> change) {
    config = config.withCluster(change);
  }

  /// Changes the flags of self-healing for the next start.
  void configureHealing(HealingOptions options) {
    config = config.withHealing(before -> options);
  }

  /// Adds `--read-replica` for the next start.
  void makeReadReplica() {
    config = config.asReadReplica();
  }

  public boolean isReadReplica() {
    return config.cluster().isReadReplica();
  }

  /// Changes the advertised peer URLs for the next start.
  void advertise(List<String> peerUrls) {
    config = config.withAdvertised(peerUrls, config.advertised().client());
  }

  /// The ID of the member that last ran here. Before the first start, it is the address.
  public long id() {
    return id;
  }

  public Phase phase() {
    return phase;
  }

  public SimDisk disk() {
    return disk;
  }

  public SimClock clock() {
    return clock;
  }

  public @Nullable SimHost host() {
    return host;
  }

  /// The sum of `etcd_debugging_lease_renewed_total` over all processes of this machine.
  long leasesRenewed() {
    return leasesRenewed;
  }

  /// Of the member that was started last.
  MemberView memberView() {
    return Objects.requireNonNull(memberView);
  }

  /// The running member; null when there is none.
  public @Nullable Member member() {
    return phase == Phase.UP ? member : null;
  }

  /// Whether it has said that it serves.
  public boolean isReady() {
    return phase == Phase.UP && ready;
  }

  /// What serves `etcdctl cluster` at its client port now, or null.
  @Nullable CommandService commands() {
    return succession != null && (isReady() || acceptsOperator) ? succession.commands() : null;
  }

  Lineage lineage() {
    return succession == null ? Lineage.getDefaultInstance() : succession.lineage();
  }

  public boolean wasEverReady() {
    return everReady;
  }

  /// Whether its member has not applied yet that it was promoted.
  boolean isLearnerByItsOwnAccount() {
    Member running = member();
    return running != null && running.isLearner();
  }

  /// Whether its member knows that it votes, and the simulator has neither changed its data nor removed it.
  boolean isIntactVoter() {
    return id == idWithData && cluster.ledger().isIntact(id) && configuration.voters().contains(id);
  }

  private boolean isQuarantined() {
    return member != null && member.damage().isFound();
  }

  /// What raft goes by.
  ConfState configuration() {
    return configuration;
  }

  /// How what raft goes by differs from what the cluster's members are said to be; null when it does not.
  public @Nullable String disagreement() {
    Member running = member();
    if (running == null) {
      return null;
    }
    MembershipView said = running.membership();
    boolean agrees =
        new TreeSet<>(configuration.voters()).equals(idsOf(said, false))
            && new TreeSet<>(configuration.learners()).equals(idsOf(said, true));
    return agrees ? null : name + "'s raft goes by " + configuration + ", its membership is " + said.members();
  }

  private static TreeSet<Long> idsOf(MembershipView view, boolean learners) {
    return view.members().stream()
        .filter(member -> member.isLearner() == learners)
        .map(ClusterMember::id)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Where a member of that name is reached.
  public static List<String> urls(String name) {
    return List.of("http://" + name + ":2380");
  }

  // ---- Life and death

  void start() {
    if (phase != Phase.DOWN) {
      return;
    }
    phase = Phase.STARTING;
    ready = false;
    config = config.withRaft(raft -> raft.withLeaderPriority(cluster.priorityOf(this)));
    String lifeName = name + "." + ++lives;
    SimHost process = new SimHost(scheduler, random.split(), lifeName);
    host = process;
    process.loops().durations(clock::simulated);
    process.loops().onFailure(this::taskFailed);
    process.loops().rejectPerMille(cluster.isHealing() ? 0 : cluster.scenario().rejectPerMille());
    process.loops().borrowPercent(Math.min(100, 50 * random.nextInt(4))); // never, sometimes, or always (twice)
    LatentDisk view = new LatentDisk(disk, process, random.split(), cluster.scenario().speed());
    latent = view;
    SimLinks net = cluster.network().links(process, clock, address);
    links = net;
    if (cluster.isHealing()) {
      net.beFair();
      view.beFair();
    }
    process.onDeath(() -> died(process));
    scheduler.trace().event(scheduler.now(), lifeName, "starts", 0, 0);
    cluster.configurations().starts(name);
    cluster.starting(this);
    scheduler.spawn(process, lifeName + "/main", () -> run(process, view, net));
  }

  /// Restores the power, if necessary, and starts the process. A machine with a bad disk waits for its repair.
  void startAfter(long nanos) {
    scheduler.after(
        nanos,
        () -> {
          if (phase == Phase.DOWN && !diskSpoilt) {
            if (disk.isOff()) {
              powerBack(Survival.RANDOM);
            }
            start();
          }
        });
  }

  private void run(SimHost process, LatentDisk view, SimLinks net) {
    judgeDatabase();
    try {
      Observer observer = new Observer(process);
      MemberContext context =
          new MemberContext(
              process.world(clock, view), new MemoryBudget(MEMORY_BYTES), net, observer, observer, observer);
      state = StartState.OPENING;
      MemberParts parts = new MemberParts(cluster, this, context, net, observer);
      succession = parts.succession();
      Member started = parts.start(this::origin);
      memberView = parts.view();
      cluster.scenario().noise().setQuota(started);
      member = started;
      id = started.memberId();
      phase = Phase.UP;
      scheduler.trace().event(scheduler.now(), process.name(), "is up", id, 0);
      cluster.started(this, started);
      if (startsAgain) {
        stop(); // it has asked for that before its start had returned
      }
    } catch (IOException | RuntimeException e) {
      if (!isTheDisks(e) && state != StartState.FENCED) {
        cluster.found("starts", name + " does not start: " + Finding.stackOf(e));
      }
      process.kill("cannot start: " + e);
    }
  }

  /// The last state of the last process.
  StartState state() {
    return state;
  }

  /// Null unless the member runs with a backup.
  public @Nullable BackupStatus backup() {
    ContinuousBackup backup = member == null ? null : member.extension(ContinuousBackup.class);
    return backup == null ? null : backup.status();
  }

  private Origin origin() throws IOException {
    return remote == null
        ? Origin.Founder.of(name, config.cluster().initial(), Cluster.TOKEN)
        : new Origin.Addition(id, remote);
  }

  /// What a crash left of the database is a whole state, and the same as everybody's.
  private void judgeDatabase() {
    Path file = config().dbFile();
    if (!disk.exists(file)) {
      return;
    }
    if (diskSpoilt || (config.healing().selfHeal() && cluster.ledger().isDamaged(id))) {
      cluster.excuse(Excuse.DAMAGED_DATABASE);
      return;
    }
    try {
      cluster.states().holds(name + "'s file", disk.copy(), file);
    } catch (IOException notYetOne) {
      // the member that starts on it is about to say so, or to make it
    }
  }

  /// Whether a member may fail with `e`: its disk does, or has rotten.
  private boolean isTheDisks(Throwable e) {
    return diskSpoilt && (e instanceof IOException || e.getCause() instanceof IOException);
  }

  /// With real workers nobody would hear of it, and somebody would wait in vain.
  private void taskFailed(RuntimeException e) {
    if (phase == Phase.UP && !isTheDisks(e)) {
      cluster.found("nothing throws", "a worker of " + name + ": " + Finding.stackOf(e));
    }
  }

  private final class Observer implements Lifecycle, Meters, RaftTap, Succession.Listener {
    private final SimHost process;

    Observer(SimHost process) {
      this.process = process;
    }

    @Override
    public void defragmentationBegun() {
      cluster.healingJudge().defragmentationBegun(Node.this);
    }

    @Override
    public void leasesRenewed(int count) {
      leasesRenewed += count;
    }

    @Override
    public void entered(StartState next) {
      StartState before = state;
      state = next;
      cluster.entered(Node.this, before, next);
    }

    @Override
    public void leaderless(@Nullable CommandService commands) {
      acceptsOperator = commands != null;
    }

    @Override
    public void ready() {
      if (host == process) {
        ready = true;
        everReady = true;
        scheduler.trace().event(scheduler.now(), process.name(), "is ready", 0, 0);
      }
    }

    @Override
    public void halted(String what, Throwable cause) {
      scheduler.trace().event(scheduler.now(), process.name(), "halts: " + what + ": " + cause);
      // A key that changes after its page was verified looks like a wrong append. The next start finds the damage.
      boolean isLastKeyChanged = "appended keys do not ascend".equals(cause.getMessage());
      boolean knowsDamage = isQuarantined() || DamagedDataException.isDamage(cause) || isLastKeyChanged;
      if (config.healing().selfHeal() && cluster.ledger().isDamaged(id) && knowsDamage) {
        cluster.excuse(Excuse.HALT_ON_DAMAGE);
        startsAgain = true;
        scheduler.after(0, () -> process.kill("exits"));
      } else if (!isTheDisks(cause)) {
        cluster.found("runs", name + " halts (" + what + "): " + Finding.stackOf(cause));
      }
      if (host == process && phase != Phase.DOWN) {
        phase = Phase.HALTED;
      }
    }

    @Override
    public void removed() {
      if (config.healing().autoJoin()) {
        cluster.count("run: exit of a removed member");
        restartRequired(); // the process exits, and its supervisor starts it again
      } else {
        cluster.memberRemoved(Node.this);
      }
    }

    @Override
    public void restartRequired() {
      if (host == process) {
        startsAgain = true;
        stop();
      }
    }

    @Override
    public void healing(HealingEvent event) {
      if (event.step() == HealingStep.JOINED) {
        cluster.logs().forget(name);
      }
      cluster.reported(Node.this, event);
    }

    @Override
    public void leaderChanged(long from, long to, long term) {
      scheduler.trace().event(scheduler.now(), process.name(), "leader", to, term);
      cluster.sawLeader(Node.this, to, term);
      if (to == id) {
        cluster.logs().leads(name, term);
      }
    }

    @Override
    public void configured(ConfState now) {
      if (host == process) {
        configuration = now;
        cluster.configurations().goesBy(name, now);
        cluster.confirmations().configured(name, now);
      }
    }

    @Override
    public void logBegins(long index, long term) {
      cluster.logs().begins(name, index, term);
      if (host == process && phase == Phase.UP) {
        cluster.catchesUp(Node.this);
      }
    }

    @Override
    public void logged(List<Entry> entries) {
      cluster.logs().logged(name, entries);
    }

    @Override
    public void committed(long index, long term) {
      cluster.logs().committed(name, index, term);
    }

    @Override
    public void applied(Entry entry, ApplyOutcome outcome) {
      if (scheduler.trace().isTold()) {
        scheduler
            .trace()
            .aside(scheduler.now(), process.name(), "applied " + entry.index() + " of term " + entry.term() + ": " + outcome);
      }
      idWithData = id;
      ConfState before = cluster.configurations().newest();
      cluster.configurations().applied(entry, outcome);
      cluster.healingJudge().configured(id, before, cluster.configurations().newest());
      // A quarantined member may have read a damaged value for this entry. It serves none of the results.
      if (isQuarantined()) {
        cluster.excuse(Excuse.QUARANTINED_RESULTS);
        cluster.logs().appliedUnjudged(name, entry);
      } else {
        cluster.logs().applied(name, entry, outcome, scheduler.now());
      }
      long cost = costOf(entry.data().size());
      appliedCost += cost;
      if (applyNanosPerCost > 0) {
        scheduler.sleep(cost * applyNanosPerCost);
      }
    }
  }

  private void died(SimHost process) {
    if (host == process) {
      LatentDisk view = latent;
      if (view != null) {
        view.discard();
      }
      if (!disk.isOff()) {
        disk.kill();
        cluster.network().ended(id);
      }
      cluster.confirmations().configured(name, ConfState.EMPTY);
      host = null;
      applyNanosPerCost = 0;
      latent = null;
      links = null;
      member = null;
      succession = null;
      acceptsOperator = false;
      ready = false;
      if (phase != Phase.REMOVED) {
        phase = Phase.DOWN;
      }
      if (startsAgain) {
        startsAgain = false;
        startAfter(1_000_000);
      }
    }
  }

  /// The process is killed; what it has written stays.
  void kill() {
    SimHost process = host;
    if (process != null) {
      process.kill("killed");
    }
  }

  /// Its process is struck down as `strike` says, if that comes to pass in its life.
  void await(Strike strike) {
    LatentDisk view = latent;
    if (view != null) {
      view.witness(strike);
    }
  }

  /// The next sync of its log takes so much longer.
  public void hangLog(long nanos) {
    LatentDisk view = latent;
    if (view != null) {
      view.hangLog(nanos);
    }
  }

  /// The next sync of its database takes about this much longer.
  public void hangDatabase(long nanos) {
    LatentDisk view = latent;
    if (view != null) {
      view.hangDatabase(nanos);
    }
  }

  /// Each sync of this process takes so much longer.
  public void slowSyncs(long nanos) {
    LatentDisk view = latent;
    if (view != null) {
      view.slowSyncs(nanos);
      cluster.ledger().slowed(id);
    }
  }

  /// Lets the work of this process take time, so that requests queue up. Zeros end that.
  ///
  /// @param nanosPerCost for the application of an entry; see [#costOf]
  /// @param taskNanos for each task of the workers
  public void slowWork(long nanosPerCost, long taskNanos) {
    SimHost process = host;
    if (process != null) {
      applyNanosPerCost = nanosPerCost;
      process.loops().slowTasks(taskNanos);
    }
  }

  /// The work for an entry, in the unit of the members' windows.
  public static long costOf(int bytes) {
    return 1_024L + bytes;
  }

  /// The sum of [#costOf] over all entries that were applied here.
  public long appliedCost() {
    return appliedCost;
  }

  /// The machine loses power, now; it comes back with what `survival` leaves.
  void losePower(Survival survival) {
    disk.losePower();
    SimHost process = host;
    if (process != null) {
      process.kill("power lost");
    }
    powerBack(survival);
  }

  /// The machine loses power at an operation of its disk to come.
  void losePowerAfter(long operations) {
    disk.losePowerAt(disk.operations() + operations);
  }

  void powerBack(Survival survival) {
    if (disk.isOff()) {
      scheduler.trace().event(scheduler.now(), name, "has power again, " + survival);
    }
    disk.restart(survival, random);
  }

  /// A clean stop without a transfer.
  void stop() {
    stopAfter(running -> {});
  }

  /// As `SIGTERM`. `then` runs when the member has handed over.
  void terminate(Runnable then) {
    stopAfter(
        running -> {
          Promise<Boolean> done = new Promise<>(scheduler);
          running.handOver(() -> done.keep(true));
          done.await(config.handOverNanosMax());
          then.run();
        });
  }

  private void stopAfter(Consumer<Member> first) {
    SimHost process = host;
    Member running = member;
    if (phase != Phase.UP || running == null || process == null) {
      return;
    }
    phase = Phase.STOPPING;
    scheduler.spawn(
        process,
        process.name() + "/stop",
        () -> {
          first.accept(running);
          try {
            running.stop(STOP_NANOS);
          } catch (IOException | RuntimeException e) {
            if (!isTheDisks(e)) {
              cluster.found("stops", name + " does not stop: " + Finding.stackOf(e));
            }
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
          process.kill("stopped");
        });
  }

  /// The disk may fail from now on, and the member with it.
  void spoilDisk() {
    diskSpoilt = true;
  }

  /// The disk is well again, once the process that saw it fail is gone.
  void repairDisk() {
    disk.faults(dev.kvorum.simdisk.Faults.NONE);
    disk.capacityBytes(Long.MAX_VALUE);
    if (host != null) {
      host.kill("its disk is looked after");
    }
    diskSpoilt = false;
  }

  boolean isHealed() {
    return healed;
  }

  /// Whether something was done to its disk or files that its member may notice.
  public boolean isDiskSpoilt() {
    return diskSpoilt;
  }

  /// All is to be well from here on: a machine that is off or whose member has given up starts again.
  public void healSoon() {
    healed = true;
    disk.losePowerAt(Long.MAX_VALUE);
    if (phase == Phase.REMOVED) {
      return;
    }
    if (links != null) {
      links.beFair();
    }
    if (latent != null) {
      latent.beFair();
      latent.witness(LatentDisk.Witness.NONE);
    }
    if (diskSpoilt || phase == Phase.HALTED) {
      repairDisk();
      losePower(Survival.RANDOM);
    }
    if (disk.isOff()) {
      powerBack(Survival.RANDOM);
    }
    untilUp();
  }

  /// As an operator, or a supervisor, would.
  private void untilUp() {
    start();
    scheduler.after(
        1_000_000_000,
        () -> {
          if (phase != Phase.REMOVED) {
            untilUp();
          }
        });
  }

  /// Its member is out of the cluster: the machine is switched off.
  public void remove() {
    phase = Phase.REMOVED;
    if (host != null) {
      host.kill("removed from the cluster");
    }
  }
}
