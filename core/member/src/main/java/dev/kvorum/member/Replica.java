package dev.kvorum.member;

import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.env.World;
import dev.kvorum.member.access.SimpleTokens;
import dev.kvorum.member.apply.AppliedState;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.apply.RequestTimes;
import dev.kvorum.member.apply.ViewRenewal;
import dev.kvorum.member.apply.Waiter;
import dev.kvorum.member.apply.Waiters;
import dev.kvorum.member.auth.AuthLog;
import dev.kvorum.member.bootstrap.Bootstrap;
import dev.kvorum.member.bootstrap.MemberDirectory;
import dev.kvorum.member.bootstrap.Startup;
import dev.kvorum.member.cluster.MembershipLog;
import dev.kvorum.member.cluster.Readiness;
import dev.kvorum.member.cluster.Roster;
import dev.kvorum.member.cluster.Versions;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.LeaderCalls;
import dev.kvorum.member.consensus.LogLoop;
import dev.kvorum.member.consensus.RaftLoop;
import dev.kvorum.member.consensus.RequestIds;
import dev.kvorum.member.corruption.ClusterHashes;
import dev.kvorum.member.corruption.CorruptionChecks;
import dev.kvorum.member.corruption.RestoreCheck;
import dev.kvorum.member.host.Damage;
import dev.kvorum.member.host.HealingLog;
import dev.kvorum.member.host.Lifecycle;
import dev.kvorum.member.host.MemberContext;
import dev.kvorum.member.kv.QuotaGuard;
import dev.kvorum.member.lease.LeaseKeeper;
import dev.kvorum.member.maintenance.KeyHasher;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.PeerMethods;
import dev.kvorum.member.peer.PeerMonitor;
import dev.kvorum.member.peer.PeerService;
import dev.kvorum.member.peer.PeerView;
import dev.kvorum.member.placement.Placement;
import dev.kvorum.member.quota.Quotas;
import dev.kvorum.member.read.ReadIndex;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Headers;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.storage.AutoCompactor;
import dev.kvorum.member.storage.BackendLoop;
import dev.kvorum.member.storage.ChecksumReports;
import dev.kvorum.member.storage.SnapshotSending;
import dev.kvorum.member.storage.StorageJobs;
import dev.kvorum.member.watch.WatchHub;
import dev.kvorum.member.write.Proposals;
import dev.kvorum.member.write.WritePipeline;
import dev.kvorum.raft.ConfState;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.LogStorage;
import dev.kvorum.raft.RaftConfig;
import dev.kvorum.raft.Snapshot;
import dev.kvorum.state.ApplyOutcome;
import dev.kvorum.state.Effect;
import dev.kvorum.state.Quota;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.keys.Changes;
import dev.kvorum.state.keys.Event;
import dev.kvorum.state.lease.LeaseExpiry;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.schema.Version;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This member's log and state machine, and the loops that maintain them. [Member] adds the services for requests.
///
/// Only this class knows all loops. It passes the events of one loop to the others.
final class Replica {
  private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

  /// From the moment a member applies its own removal to the moment it stops.
  private static final long REMOVED_NANOS = TimeUnit.SECONDS.toNanos(1);

  final Fairness fairness;
  final Headers headers;
  final AppliedState state;
  final StateMachine machine;
  final RequestTimes times;
  final SimpleTokens tokens;
  final ApplyLoop applyLoop;
  final BackendLoop backendLoop;
  final RaftLoop raftLoop;
  final ReadIndex readIndex;
  final WritePipeline pipeline;
  final StorageJobs jobs;
  final SnapshotSending snapshotSending;
  final Proposals proposals;
  final QuotaGuard quota;
  final Quotas quotas;
  final LeaseKeeper leaseKeeper;
  final LeaderCalls leaderCalls;
  final Versions versions;
  final KeyHasher keyHasher;
  final WatchHub watchHub;
  final ViewRenewal viewRenewal;
  final Damage damage = new Damage();
  final PeerMethods peerMethods = new PeerMethods();
  final HealingLog healingLog;
  final Startup.Check startCheck;
  final LogLoop logLoop;
  final Roster roster;
  final PeerMonitor peers;
  /// What this member tells the monitors of its peers, apart from its report and its methods. Any thread may call it.
  volatile @Nullable Supplier<MemberStatus.Builder> statusSource;
  final Placement placement;
  /// Set once, before the start.
  volatile List<Extension> extensions = List.of();

  private final MemberConfig config;
  private final MemberContext context;
  private final AutoCompactor autoCompactor;
  private final CorruptionChecks corruption;
  private final RestoreCheck restoreCheck;
  private final MembershipLog membershipLog;
  private final AtomicBoolean halted = new AtomicBoolean();
  private volatile boolean ready;

  Replica(MemberContext context, MemberConfig config, Bootstrap boot, Startup.Check startCheck) {
    World world = context.world();
    PeerLinks links = context.links();
    long memberId = boot.memberId();
    this.config = config;
    this.context = context;
    this.startCheck = startCheck;
    this.healingLog = new HealingLog(world.clock(), context.lifecycle());
    this.fairness = new Fairness(config.requests().isFair(), world.clock(), context.memory());
    this.machine = boot.machine();
    this.state = new AppliedState(machine, memberId);
    this.membershipLog = new MembershipLog(boot.clusterId(), memberId);
    this.tokens = new SimpleTokens(world.clock(), context.credentials().tokenNanos());
    this.times = new RequestTimes(world.clock(), config.requests().slowNanos(), context.meters());
    RequestIds ids = new RequestIds(memberId, world.clock().wallMillis());

    this.logLoop =
        new LogLoop(
            world, config, boot.wal(), boot.snapStore(), boot.snapshotIndex(), context.meters(), fairness.background(),
            this::halt);
    this.applyLoop =
        new ApplyLoop(
            world, machine, new PipelineWaiters(), fairness, new Effects(), times, boot.snapshotIndex(),
            boot.snapshotTerm(), this::halt);
    this.backendLoop =
        new BackendLoop(world, config, machine.backend(), context.meters(), fairness.background(), this::halt);
    this.jobs =
        new StorageJobs(
            world, config, machine, applyLoop, backendLoop, logLoop, boot.snapStore(), this::pruneLog,
            context.memory(), fairness, context.meters(), memberId, boot.snapshotIndex());
    this.snapshotSending = new SnapshotSending(machine, applyLoop, backendLoop, jobs.commits(), links, damage);
    this.raftLoop =
        new RaftLoop(
            context, config, boot.node(), boot.log(), logLoop, applyLoop, snapshotSending, jobs.memory(),
            backendLoop.progress(), this::peerView, this::haltRaft);
    this.readIndex = new ReadIndex(fairness, config, boot.node(), raftLoop, applyLoop, ids, context.meters());
    this.pipeline =
        new WritePipeline(context, config, boot.node(), raftLoop, readIndex, fairness, state, this::peerView);
    raftLoop.serve(readIndex, pipeline, this::isRaftHeld);

    this.headers = new Headers(boot.clusterId(), memberId, () -> raftLoop.status().term());
    LongSupplier applyLag = () -> raftLoop.status().committed() - applyLoop.appliedIndex();
    this.proposals = new Proposals(config, ids, pipeline, applyLag, jobs.memory(), times, state, fairness);
    this.quota = new QuotaGuard(new Quota(config.backend().quotaBytes()), machine, memberId);
    this.quotas =
        new Quotas(
            world, fairness, applyLoop.loop(), state::view, machine.keys().currentRevision(),
            failure -> halt("quota loop", failure));
    jobs.compaction().listen(quotas::compacted);
    this.leaderCalls = new LeaderCalls(world, config, raftLoop, applyLoop, links);
    this.leaseKeeper =
        new LeaseKeeper(
            world, config, applyLoop, proposals, raftLoop, readIndex, fairness, links, context.meters(),
            leaseExpiry(world));
    this.autoCompactor = new AutoCompactor(world.clock(), config.compaction().auto(), applyLoop, proposals);
    this.keyHasher = new KeyHasher(state, jobs.compaction()::afterCompactionAt, world, context.meters());
    // A restore writes its snapshot in term 1, which has no leader.
    boolean hasApplied = boot.snapshotTerm() > 1 || machine.applier().appliedIndex() > boot.snapshotIndex();
    this.restoreCheck =
        new RestoreCheck(
            world, config, applyLoop.loop(), memberId, boot.founds(), hasApplied, state, readIndex, keyHasher, links,
            this::halt);
    Readiness readiness =
        new Readiness(
            world.failpoints(), config, applyLoop, proposals, raftLoop::status, membershipLog,
            restoreCheck::begin, () -> jobs.afterBacklog(() -> restoreCheck.beforeServing(this::becomeReady)));
    this.versions =
        new Versions(
            config, applyLoop, machine, proposals, links, jobs.snapshots(), jobs.commits(), memberId, readiness);
    this.corruption =
        new CorruptionChecks(
            new ClusterHashes(
                memberId, applyLoop, readIndex, keyHasher, proposals, links, config.requestTimeoutNanos()),
            applyLoop.loop(), config.corruption(), config.requestTimeoutNanos());
    this.roster = new Roster(state, boot.joined(), links, this::retire);
    this.peers =
        new PeerMonitor(
            boot.clusterId(), links, raftLoop.loop(), world.clock(), config, () -> roster.reachable().others(memberId));
    this.placement = new Placement(memberId, context, config, raftLoop, new PlacementFacts(this), peers, healingLog);
    peerMethods.answer(PeerMonitor.REPORT, (query, reply) -> placement.report(reply));
    this.watchHub =
        new WatchHub(
            world, state::view, state::rights, headers, context.meters().watches(), context.memory(), fairness,
            config.requests().bytesMax() + WatchHub.FRAGMENT_OVERHEAD_BYTES, config.requests().progressNanos(),
            config.batches(), damage::isFound, failure -> halt("watch loop", failure));
    this.viewRenewal = new ViewRenewal(context.memory());
    viewRenewal.add(watchHub::renewViews);
  }

  /// @param log as recovered from the WAL
  /// @param service handles the calls of peers
  /// @param fresh whether this is the member's first start
  void start(LogStorage log, PeerService service, boolean fresh) {
    backendLoop.listen(new ChecksumReports(config.checksumFile(), damage));
    membershipLog.recovered(state.membership());
    membershipLog.starting(config, state.membership());
    tellClusterVersion();
    context.tap().logBegins(log.firstIndex() - 1, log.term(log.firstIndex() - 1));
    context.tap().logged(log.entries(log.firstIndex(), log.lastIndex() + 1, RaftConfig.UNLIMITED));
    context.links().start(service);
    context.links().members(roster.reachable());
    if (config.corruption().initial() && !fresh) {
      corruption.beforeServing(this::takePart, why -> halt("the initial corruption check", why));
    } else {
      takePart();
    }
  }

  /// Starts to take part in Raft.
  private void takePart() {
    applyLoop.loop().execute(this::startExtensions);
    jobs.start();
    leaseKeeper.start();
    autoCompactor.start();
    logLoop.start();
    raftLoop.start(placement);
    peers.start(placement, this::monitoredStatus);
    versions.start();
    corruption.start();
    applyLoop.loop().execute(roster::retireIfRemoved);
  }

  /// An extension can tell the peers a fuller status.
  private void startExtensions() {
    extensions.forEach(Extension::start);
    if (!peerMethods.serves(PeerMonitor.STATUS)) {
      statusSource =
          () ->
              MemberStatus.newBuilder()
                  .setPhase(MemberStatus.Phase.RUNNING)
                  .setClusterId(headers.clusterId())
                  .setMemberId(headers.memberId());
      peerMethods.answer(PeerMonitor.STATUS, (query, reply) -> answerMonitor(reply));
    }
  }

  /// Answers the [PeerMonitor] of another member. Any thread, once there is a `statusSource`.
  void answerMonitor(Reply<MemberStatus> reply) {
    if (!raftLoop.loop().offer(() -> reply.complete(Objects.requireNonNull(monitoredStatus())))) {
      reply.complete(statusWithoutReport(Objects.requireNonNull(statusSource)).build());
    }
  }

  /// Null until the extensions have started. On the raft loop.
  private @Nullable MemberStatus monitoredStatus() {
    Supplier<MemberStatus.Builder> source = statusSource;
    return source == null ? null : statusWithoutReport(source).setReport(placement.report()).build();
  }

  private MemberStatus.Builder statusWithoutReport(Supplier<MemberStatus.Builder> source) {
    return source.get().addAllMethods(peerMethods.names()).setQuietCost(pipeline.quietCost());
  }

  private void becomeReady() {
    ready = true;
    applyLoop.loop().execute(() -> extensions.forEach(Extension::ready));
    context.lifecycle().ready();
  }

  /// Whether clients may be served. Any thread.
  boolean isReady() {
    return ready;
  }

  /// The apply loop is created before the pipeline.
  private final class PipelineWaiters implements Waiters {
    @Override
    public @Nullable Waiter take(long id) {
      return pipeline.take(id);
    }

    @Override
    public void unawaited(Request request, int bytes) {
      pipeline.unawaited(request, bytes);
    }
  }

  private boolean isRaftHeld() {
    for (int i = 0; i < extensions.size(); i++) {
      if (extensions.get(i).holdsRaft()) {
        return true;
      }
    }
    return false;
  }

  private PeerView peerView() {
    return peers.view();
  }

  boolean hasHalted() {
    return halted.get();
  }

  private LeaseExpiry leaseExpiry(World world) {
    return machine.leaseExpiry(
        config.requestTimeoutNanos(),
        config.leases().checkpoint() ? TimeUnit.MINUTES.toNanos(5) : 0,
        world.clock().nanos());
  }

  /// A peer reports that this member was removed, before its own log shows the removal. Any thread.
  void removedByOthers() {
    applyLoop.loop().execute(roster::retire);
  }

  /// On the apply loop.
  private void retire() {
    LOG.atWarn()
        .addKeyValue("local-member-id", MemberIds.toHex(headers.memberId()))
        .log("the member has been permanently removed from the cluster");
    leaseKeeper.retire();
    leaderCalls.end();
    if (isLeaving()) {
      refuseRequests();
      applyLoop.loop().schedule(ready ? 0 : REMOVED_NANOS, context.lifecycle()::restartRequired);
      return;
    }
    // A member on an old volume learns at its next start whether it has a successor.
    boolean mayBeOutdated = startCheck.isUnconfirmed() && !ready && !state.isRemoved();
    // The leader removes a joining member that it cannot reach. That member joins again at its next start.
    boolean wasJoining =
        startCheck.replacesData(config) && !config.cluster().isReadReplica() && !state.isRemoved()
            && !state.membership().isVoter(headers.memberId());
    Lifecycle lifecycle = context.lifecycle();
    // the delay lets pending messages leave, above all the acknowledgement of this removal
    Runnable end = mayBeOutdated || wasJoining ? lifecycle::restartRequired : lifecycle::removed;
    applyLoop.loop().schedule(REMOVED_NANOS, end);
  }

  /// Whether the member has asked for its removal, and joins again as a read replica at its next start.
  private boolean isLeaving() {
    try {
      return startCheck != Startup.Check.NONE
          && new MemberDirectory(context.world().disk(), config).leavingId().first() == headers.memberId();
    } catch (IOException unreadable) {
      return false;
    }
  }

  private void tellClusterVersion() {
    Version version = state.clusterVersion();
    if (version != null) {
      context.meters().clusterVersion(version.major() + "." + version.minor());
    }
  }

  private void haltRaft(String what, Throwable cause) {
    restoreCheck.explainRaftFailure();
    halt(what, cause);
  }

  private void halt(String what, Throwable cause) {
    if (halted.compareAndSet(false, true)) {
      LOG.atError()
          .addKeyValue("error", String.valueOf(cause))
          .setCause(cause)
          .log("{} failed; the member stops", what);
      refuseRequests();
      if (recordDamage() && startCheck.replacesData(config)) {
        context.lifecycle().restartRequired();
      } else {
        context.lifecycle().halted(what, cause);
      }
    }
  }

  /// Ends Raft, and refuses new and waiting requests at once. Any thread.
  void refuseRequests() {
    raftLoop.stop();
    pipeline.refuseAll();
  }

  /// A damaged page can end a loop before the quarantine has written the marker.
  ///
  /// @return whether the marker keeps the next start from using the data
  private boolean recordDamage() {
    String finding = damage.finding();
    if (finding == null) {
      return false;
    }
    try {
      new MemberDirectory(context.world().disk(), config).markDamaged(finding);
      return true;
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("error", e.getMessage()).log("failed to record the damage");
      return false;
    }
  }

  // ---- Events between the loops ----

  private void pruneLog(long index, long applied, ConfState confState) {
    raftLoop.compactLog(index, applied, confState);
  }

  /// Passes the effects of applied entries to the rest of the member. On the apply loop.
  private final class Effects implements ApplyLoop.EffectHandler {
    @Override
    public void handle(Effect effect) {
      switch (effect) {
        case Effect.RaiseNoSpace ignored -> raiseNoSpace(() -> {});
        case Effect.CompactionScheduled ignored -> jobs.compactionScheduled();
        case Effect.LeaseGranted ignored -> leaseKeeper.handle(effect);
        case Effect.LeaseRevoked ignored -> leaseKeeper.handle(effect);
        case Effect.LeaseCheckpointed ignored -> leaseKeeper.handle(effect);
        case Effect.AuthChanged changed -> {
          AuthLog.tell(changed.change(), changed.view());
          rightsChanged(changed.view());
        }
        case Effect.SignedIn signedIn -> tokens.add(signedIn.user(), signedIn.token());
        case Effect.SignedOut signedOut -> tokens.removeAllOf(signedOut.user());
        case Effect.AlarmsChanged ignored -> state.publishAlarms();
        case Effect.MembershipChanged changed -> {
          membershipLog.changed(state.membership(), changed.change());
          roster.changed(changed.view());
        }
        case Effect.MembershipUpdated updated -> state.publish(updated.view());
        case Effect.LogNeeds needs -> versions.handle(needs);
        case Effect.ClusterVersionChanged changed -> {
          membershipLog.versionChanged(state.membership(), changed.view());
          state.publish(changed.view());
          restoreCheck.clusterVersionSet(changed.view().clusterVersion());
          versions.handle(changed);
          tellClusterVersion();
          if (changed.lowered()) {
            jobs.snapshots().force(); // an older member could not read the log before it
          }
        }
      }
    }

    private void rightsChanged(AuthView rights) {
      if (!rights.isEnabled()) {
        tokens.clear();
      }
      watchHub.rightsChanged(rights);
    }

    @Override
    public void raiseNoSpace(Runnable then) {
      quota.raiseAlarm(proposals, () -> applyLoop.loop().execute(then));
    }

    @Override
    public void applied(Entry entry, ApplyOutcome outcome) {
      context.tap().applied(entry, outcome);
      tellApplied(entry, outcome.changes());
    }

    @Override
    public void appliedEmpty(Entry entry) {
      tellApplied(entry, Changes.NONE);
    }

    private void tellApplied(Entry entry, Changes changes) {
      long revision = machine.keys().currentRevision();
      for (int i = 0; i < extensions.size(); i++) {
        extensions.get(i).applied(entry, changes, revision);
      }
    }

    @Override
    public void readable(List<Event> events, long upTo) {
      quotas.changed(events, upTo);
      watchHub.publish(events, upTo);
    }

    @Override
    public void readable(long upTo) {
      quotas.jumped(upTo);
      watchHub.jumped(upTo);
    }

    @Override
    public void turnEnded(long index, long bytes) {
      jobs.turnEnded(index, bytes);
      viewRenewal.applied(bytes);
    }

    @Override
    public void tasksEnded() {
      jobs.commits().watchBatch();
    }

    @Override
    public void install(Snapshot snapshot, Consumer<StateMachine> loaded) {
      tell(snapshot, "applying snapshot");
      context.meters().installingSnapshot(true);
      jobs.replace(snapshot.index(), loaded, context.lifecycle()::restartRequired);
    }

    @Override
    public void installed(Snapshot snapshot) {
      jobs.replaced(snapshot.index());
      leaseKeeper.replaced(leaseExpiry(context.world()));
      tokens.clear(); // the snapshot may hide changes that invalidated tokens
      rightsChanged(state.rights());
      state.publishAlarms();
      roster.changed(machine.membership().view());
      membershipLog.recovered(state.membership());
      versions.replaced();
      extensions.forEach(Extension::stateReplaced);
      tellClusterVersion();
      context.meters().installingSnapshot(false);
      tell(snapshot, "applied snapshot");
    }

    private void tell(Snapshot snapshot, String message) {
      LOG.atInfo()
          .addKeyValue("current-snapshot-index", jobs.snapshots().lastIndex())
          .addKeyValue("current-applied-index", applyLoop.appliedIndex())
          .addKeyValue("incoming-leader-snapshot-index", snapshot.index())
          .addKeyValue("incoming-leader-snapshot-term", snapshot.term())
          .addKeyValue("current-rev", machine.keys().currentRevision())
          .log(message);
    }

    @Override
    public void leads(long leadership) {
      leaseKeeper.promote(leadership);
      autoCompactor.leads(true);
      versions.leads(true);
      corruption.leads(true);
      extensions.forEach(extension -> extension.leads(true));
    }

    @Override
    public void leadsNoMore() {
      leaseKeeper.demote();
      autoCompactor.leads(false);
      versions.leads(false);
      corruption.leads(false);
      extensions.forEach(extension -> extension.leads(false));
    }
  }

  // ---- Stopping ----

  /// Stops the loops in the order of the write path, waits for work in progress, and closes the files. Acknowledged
  /// writes are already durable.
  ///
  /// @param timeoutNanos for each loop. If a loop does not stop in time, its files stay open.
  /// @throws IOException when a loop did not stop in time, or closing the files failed
  void stop(long timeoutNanos) throws IOException, InterruptedException {
    raftLoop.stop();
    boolean ended = raftLoop.awaitStopped(timeoutNanos);
    context.links().stop();
    pipeline.refuseAll();
    logLoop.stop();
    applyLoop.stop();
    boolean applied = applyLoop.awaitStopped(timeoutNanos);
    if (applied && !halted.get()) {
      flushBackend();
      jobs.stampIndexFile();
    }
    backendLoop.stop();
    boolean written = backendLoop.awaitStopped(timeoutNanos);
    for (Extension extension : extensions) {
      extension.stop(applied);
    }
    ended &= quotas.stop(timeoutNanos);
    watchHub.stop();
    ended &= watchHub.awaitStopped(timeoutNanos);
    try {
      ended &= logLoop.close(timeoutNanos);
    } catch (IOException e) {
      if (!halted.get()) {
        throw e; // a halted member is expected to fail here
      }
    } finally {
      if (applied && written) {
        leaseKeeper.close();
        jobs.end();
        machine.close();
      }
    }
    if (!(ended && applied && written)) {
      throw new IOException("the member did not stop within its time: its disk is stuck");
    }
  }

  /// The apply loop has ended, so this thread owns its state. Commits the pending batch, so that a restart replays
  /// nothing.
  private void flushBackend() {
    if (!machine.backend().batch().isEmpty()) {
      backendLoop.write(machine.backend(), machine.backend().take(), commit -> commit.discard());
    }
  }
}
