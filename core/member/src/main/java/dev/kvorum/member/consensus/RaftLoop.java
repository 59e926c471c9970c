package dev.kvorum.member.consensus;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Failpoint;
import dev.kvorum.env.Invariant;
import dev.kvorum.env.Loop;
import dev.kvorum.env.ShortTask;
import dev.kvorum.env.World;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.apply.CommitProgress;
import dev.kvorum.member.apply.Halt;
import dev.kvorum.member.apply.StateMemory;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.Lifecycle;
import dev.kvorum.member.host.MemberContext;
import dev.kvorum.member.host.RaftTap;
import dev.kvorum.member.host.ServingStatus;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.PeerView;
import dev.kvorum.member.request.Caller;
import dev.kvorum.raft.ConfChange;
import dev.kvorum.raft.ConfState;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.LogContents;
import dev.kvorum.raft.MemoryLog;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.RaftConfig;
import dev.kvorum.raft.RaftState;
import dev.kvorum.raft.RawNode;
import dev.kvorum.raft.ReadState;
import dev.kvorum.raft.Ready;
import dev.kvorum.raft.Status;
import dev.kvorum.raft.tracker.ProgressState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Owns the raft node and nothing else.
///
/// A turn drains all waiting proposals and messages, then makes Ready after Ready: batches form by themselves under
/// load, and a lone request never waits. Storage is asynchronous (Raft thesis §10.2.1): appends go to [LogLoop],
/// committed entries to [ApplyLoop], and what they answer comes back through the inbox.
///
/// Raft works in memory only, so the tasks of a request are short tasks, which the thread that brings them may run.
public final class RaftLoop implements ApplyLoop.Source {
  /// Reads and forwarded proposals that may wait for a turn.
  private static final int OFFERED_MAX = 16_384;

  /// Messages of others that may wait for a turn.
  private static final int RECEIVED_MAX = 8_192;

  /// How long, and how often, a starting member looks whether others are in reach.
  private static final int ADVANCE_TRIES = 100;

  private static final long ADVANCE_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final World world;
  private final MemberConfig config;
  private final RawNode node;
  private final MemoryLog log;
  private final LogLoop logLoop;
  private final ApplyLoop applyLoop;
  private final PeerLinks links;
  private final Lifecycle lifecycle;
  private final RaftTap tap;
  private final SnapshotSender snapshots;
  private final LaggingFollowers lagging;
  private final Heartbeats heartbeats;
  private final ConfChangeFence fence;
  private final OwnRemoval ownRemoval;
  private final WriteBacklog backlog;
  private final FastElection fastElection;
  private final Availability availability;
  private final LeadershipLog leadershipLog;
  private final LeaderTransfers transfers;
  private final PlannedStop plannedStop;
  private final RepeatedAcks repeatedAcks = new RepeatedAcks();
  private final Loop loop;
  private final Consumer<List<Message.StorageAppend>> whenDurable;
  private final AppendTimes appends;
  private final Stalls stalls;

  // Set before the start.
  private Reads reads;
  private Writes writes;
  private BooleanSupplier isHeld;

  private boolean unflushed;
  private boolean soleVoter;
  private boolean campaignWanted;
  private final AtomicInteger received = new AtomicInteger();
  private volatile boolean started;
  private volatile boolean stopping;

  private volatile RaftStatus status;
  private final Supplier<PeerView> peers;

  /// Sends the state as it is by then to a member that needs more than the log still has.
  @FunctionalInterface
  public interface SnapshotSender {
    /// @param failed runs, on any loop, when there is nothing to be sent, or the transfer has stayed silent
    void send(Message.InstallSnapshot message, Runnable failed);
  }

  /// The linearizable reads of the member. Called on this loop, apart from [#await].
  public interface Reads {
    void await(Caller caller, Runnable serve, Consumer<EtcdException> refuse);

    /// Called in each turn, before its Readies.
    void begin();

    void confirmed(ReadState state);

    /// An append has become durable.
    void logAdvanced();

    void leaderChanged(long leader);

    void tick(Stalls stalls);

    void close();
  }

  /// The writes of the member, and those that other members forward. Called on this loop.
  public interface Writes {
    /// Called in each turn, before its Readies.
    void propose();

    void receive(Message.Propose forwarded);

    boolean holdsForwarded();

    void processEnded(long member);

    void tick(long appliedTerm);

    /// Called after the loop has ended.
    void close();
  }

  public RaftLoop(
      MemberContext context,
      MemberConfig config,
      RawNode node,
      MemoryLog log,
      LogLoop logLoop,
      ApplyLoop applyLoop,
      SnapshotSender snapshots,
      StateMemory stateMemory,
      CommitProgress commits,
      Supplier<PeerView> peers,
      Halt halt) {
    this.world = context.world();
    this.config = config;
    this.node = node;
    this.log = log;
    this.logLoop = logLoop;
    this.applyLoop = applyLoop;
    this.links = context.links();
    this.lifecycle = context.lifecycle();
    this.tap = context.tap();
    this.snapshots = snapshots;
    this.peers = peers;
    this.appends = new AppendTimes(world.clock());
    this.stalls = new Stalls(config.raft(), node, appends, applyLoop, commits, stateMemory);
    this.availability = new Availability(config.raft().electionTicks(), config.raft().tickNanos(), lifecycle);
    this.leadershipLog = new LeadershipLog(node.id());
    this.heartbeats = new Heartbeats(world.clock(), config.raft().tickNanos(), context.meters()::heartbeatLate);
    this.whenDurable = done -> loop().executeShort(() -> persisted(done));
    List<Entry> uncommitted =
        log.entries(Math.max(log.firstIndex(), node.committed() + 1), log.lastIndex() + 1, RaftConfig.UNLIMITED);
    this.fence = new ConfChangeFence(uncommitted, this::carryOut);
    this.ownRemoval = new OwnRemoval(node);
    ownRemoval.logged(uncommitted);
    configured(node.confState());
    this.status = RaftStatus.of(node, soleVoter);
    this.loop =
        world
            .loops()
            .loop("raft", OFFERED_MAX, this::afterBatch, failure -> halt.because("raft loop", failure));
    this.transfers = new LeaderTransfers(node, config, world.clock(), loop, leadershipLog);
    this.lagging = new LaggingFollowers(node, logLoop, loop, world.loops().workers(), config.raft().tickNanos());
    node.useCompactedLog(lagging);
    this.backlog = new WriteBacklog(node, context.memory(), stateMemory);
    this.fastElection = new FastElection(node, config, loop, links, peers, stalls);
    this.plannedStop = new PlannedStop(node, config, world.clock(), loop, links, transfers, leadershipLog);
  }

  /// Call it once, before any other method.
  ///
  /// @param holds while it is true, Raft does not tick, and sends, logs and applies nothing
  public void serve(Reads ownReads, Writes ownWrites, BooleanSupplier holds) {
    isHeld = holds;
    reads = ownReads;
    writes = ownWrites;
  }

  public void start(LeaderTransfers.Successors successors) {
    transfers.start(successors);
    started = true;
    loop.execute(
        () -> {
          scheduleTick();
          if (soleVoter) {
            leadershipLog.startedAlone(config.raft());
            return;
          }
          leadershipLog.startedAmongOthers(config.raft());
          if (config.raft().fastFirstElection()) {
            advanceOnceConnected(ADVANCE_TRIES);
          }
        });
  }

  /// A member that starts among others need not wait a whole election timeout to notice that nobody leads; but it must
  /// have had the time to hear of a leader. One that has keeps to the clock: its leader would seem silent.
  private void advanceOnceConnected(int tries) {
    loop.schedule(
        ADVANCE_EVERY_NANOS,
        () -> {
          if (node.lead() != 0) {
            return;
          }
          ConfState conf = node.confState();
          long active =
              Stream.concat(conf.voters().stream(), conf.learners().stream())
                  .filter(id -> id != node.id() && links.activeSinceNanos(id) != PeerLinks.INACTIVE)
                  .count();
          if (active > 1) {
            int ticks = config.raft().electionTicks() - 2;
            leadershipLog.fastForwarding(config.raft(), ticks, active);
            for (int i = 0; i < ticks; i++) {
              node.tick();
            }
          } else if (tries > 1) {
            advanceOnceConnected(tries - 1);
          }
        });
  }

  /// Whether this member takes part. Any thread.
  public boolean isStarted() {
    return started;
  }

  /// What everyone may know of raft, as of the last Ready. Any thread.
  public RaftStatus status() {
    return status;
  }

  /// See [Availability#expectsLeader]. Any thread.
  public boolean expectsLeader() {
    return availability.expectsLeader();
  }

  /// Any thread.
  public ServingStatus serving() {
    return availability.status();
  }

  /// Any thread.
  public void campaignIfLeaderless() {
    loop.execute(() -> campaignWanted = true);
  }

  /// Raft ignores a campaign while a change of the configuration waits to be applied, as it does after each start.
  private void campaignIfWanted() {
    if (campaignWanted && node.applied() == node.committed()) {
      campaignWanted = false;
      if (node.lead() == 0 && node.state() != RaftState.CANDIDATE) {
        node.campaign();
      }
    }
  }

  public Loop loop() {
    return loop;
  }

  /// This loop, for tasks that keep the rules of a [dev.kvorum.env.ShortTask].
  public Executor shortTasks() {
    return task -> loop.executeShort(task::run);
  }

  /// On this loop.
  public WriteBacklog backlog() {
    return backlog;
  }

  /// Any thread.
  public boolean isStopping() {
    return stopping;
  }

  /// Why this loop takes nothing in. Any thread.
  public EtcdException refusal() {
    return EtcdException.of(stopping ? EtcdError.STOPPED : EtcdError.TOO_MANY_REQUESTS);
  }

  /// Raft passes over what a snapshot has overtaken.
  @Override
  public void reconfigured(long index, ConfChange change) {
    loop.execute(
        () -> {
          configured(node.applyConfChange(index, change));
          publish(); // a promotion makes no Ready, but ends the reads of a sole voter
        });
  }

  private void configured(ConfState conf) {
    soleVoter = conf.votersOutgoing().isEmpty() && conf.voters().equals(List.of(node.id()));
    ownRemoval.limitCommit();
    tap.configured(conf);
  }

  @Override
  public void applied(List<Message> responses) {
    loop.executeShort(
        () -> {
          for (int i = 0; i < responses.size(); i++) {
            node.step(responses.get(i));
          }
        });
  }

  /// Drops log entries up to `index` from memory. A follower that needs them gets them from the WAL, or a snapshot
  /// of the state, which has come to `applied`.
  public void compactLog(long index, long applied, ConfState confState) {
    loop.execute(
        () -> {
          if (index >= log.firstIndex() && applied > log.snapshot().index() && applied <= log.lastIndex()) {
            lagging.beforeCompaction(log.firstIndex(), index, applied - config.log().catchupEntries());
            log.createSnapshot(applied, confState, Bytes.EMPTY);
            log.compact(index);
          }
        });
  }

  /// A message from another member. Any thread. It is lost when too many wait, or before [#start].
  ///
  /// Others' proposals queue with our own clients'; what keeps raft going must get in however many of those there are.
  public void receive(Message message) {
    if (!started) {
      return;
    }
    boolean isStreamed = !(message instanceof Message.InstallSnapshot);
    if (isStreamed && world.failpoints().reach(Failpoint.RAFT_DROP_HEARTBEAT) != null) {
      return; // despite its name, etcd's failpoint drops every message that a stream brings
    }
    if (message instanceof Message.Propose proposal) {
      loop.offerShort(() -> writes.receive(proposal));
    } else if (received.incrementAndGet() <= RECEIVED_MAX) {
      loop.executeShort(new Step(message));
    } else {
      received.decrementAndGet();
    }
  }

  /// A class, because code from the compiler C1 calls into the JVM to allocate a lambda.
  private final class Step implements ShortTask {
    private final Message message;

    Step(Message message) {
      this.message = message;
    }

    @Override
    public void run() {
      received.decrementAndGet();
      step(message);
    }
  }

  private void step(Message message) {
    if (!plannedStop.admits(message)) {
      return;
    }
    if (message instanceof Message.VoteRequest request) {
      fastElection.asked(request);
    } else if (message instanceof Message.HeartbeatResponse) {
      heartbeats.answered(message.from());
    } else if (message instanceof Message.TimeoutNow invitation) {
      transfers.invited(invitation);
    }
    if (message instanceof Message.Append append) {
      backlog.stepOrDrop(append, isAppending());
    } else {
      node.step(message);
    }
  }

  /// Messages for `member` were lost. Any thread.
  public void unreachable(long member) {
    loop.execute(() -> node.reportUnreachable(member));
  }

  /// The process of `member` has ended. Any thread.
  public void ended(long member) {
    loop.execute(
        () -> {
          writes.processEnded(member);
          fastElection.ended(member, world.clock().nanos());
        });
  }

  /// See [FastElection#skippedTimeoutNanos]. Any thread.
  public long skippedTimeoutNanos() {
    return fastElection.skippedTimeoutNanos(world.clock().nanos());
  }

  /// How sending a snapshot to `member` ended. Any thread.
  public void snapshotSent(long member, boolean success) {
    loop.execute(() -> node.reportSnapshot(member, !success));
  }

  public LeaderTransfers transfers() {
    return transfers;
  }

  /// Begins the [PlannedStop], and runs `done` at its end, whether or not it has worked. Any thread.
  public void handOver(Runnable done) {
    if (stopping || !started) {
      done.run(); // after a failure or an earlier stop, or before this member takes part
      return;
    }
    loop.execute(() -> plannedStop.begin(soleVoter, done));
  }

  /// When each member last answered a heartbeat of this leader. On this loop.
  public Map<Long, Long> heartbeatAnswers() {
    return heartbeats.answeredNanos();
  }

  /// Entries that come from the WAL count too. On this loop.
  public boolean isSendingSnapshot() {
    return lagging.isAnyCatchingUp()
        || node.status().progress().values().stream().anyMatch(member -> member.state() == ProgressState.SNAPSHOT);
  }

  /// What a leader knows of the others; asked for on this loop, and told there.
  public void status(Consumer<Status> told) {
    loop.execute(() -> told.accept(node.status()));
  }

  /// Any thread; answered on this loop.
  public void readLog(Consumer<LogContents> then) {
    loop.execute(() -> then.accept(node.log()));
  }

  private void persisted(List<Message.StorageAppend> done) {
    fence.durable(done);
    for (int i = 0; i < done.size(); i++) {
      Message.StorageAppend append = done.get(i);
      appends.durable(append.entries());
      if (!append.snapshot().isEmpty()) {
        world.failpoints().reach(Failpoint.RAFT_BEFORE_APPLY_SNAP);
        log.applySnapshot(append.snapshot());
        world.failpoints().reach(Failpoint.RAFT_AFTER_APPLY_SNAP);
        configured(node.confState());
        applyLoop.install(append.snapshot());
      }
      if (!append.entries().isEmpty()) {
        log.append(append.entries());
      }
      respond(append);
    }
    reads.logAdvanced();
  }

  /// All that `append` and the appends before it need on disk is durable.
  private void respond(Message.StorageAppend append) {
    if (!append.hardState().isEmpty()) {
      log.setHardState(append.hardState());
    }
    for (int i = 0; i < append.responses().size(); i++) {
      Message response = append.responses().get(i);
      if (response.to() == node.id()) {
        node.step(response);
      } else if (!repeatedAcks.isNeedless(response, append)) {
        send(response);
      }
    }
  }

  private void send(Message message) {
    if (!node.isLeader()) {
      world.failpoints().reach(Failpoint.RAFT_BEFORE_FOLLOWER_SEND);
    }
    links.enqueue(message);
    unflushed = true;
    if (message instanceof Message.Heartbeat) {
      heartbeats.sent(message.to());
    }
  }

  private void scheduleTick() {
    loop.schedule(
        config.raft().tickNanos(),
        () -> {
          tick();
          plannedStop.tick();
          lagging.tick(log.firstIndex());
          availability.tick(observe());
          reads.tick(stalls);
          writes.tick(applyLoop.appliedTerm());
          scheduleTick();
        });
  }

  private Availability.Observation observe() {
    return new Availability.Observation(
        node.lead() != 0, node.committed(), applyLoop.progress(), stalls.isWalStalled(), applyLoop.isInstalling(),
        OtherVoters.of(peers.get(), node.confState().voters(), node.id()));
  }

  /// Whether an append is not durable yet. On this loop.
  public boolean isAppending() {
    return appends.hasPending();
  }

  /// The age of the oldest append that is not durable yet, or 0. Any thread.
  public long pendingAppendNanos() {
    return appends.pendingNanos();
  }

  /// On this loop.
  public Stalls stalls() {
    return stalls;
  }

  /// A member's own sync does not run down its election timer. Its leader may be waiting for a disk that is as slow, and
  /// its vote or its request for votes may not have left yet.
  private void tick() {
    stalls.tick();
    if (!isHeld.getAsBoolean() && (node.isLeader() || (!stalls.isSyncing() && fastElection.allowsTick()))) {
      node.tick(stalls.graceTicks());
      fastElection.ticked(world.clock().nanos());
    }
  }

  private void afterBatch() {
    if (!started || isHeld.getAsBoolean()) {
      return;
    }
    writes.propose();
    if (soleVoter && node.state() == RaftState.FOLLOWER && node.applied() == node.committed()) {
      node.campaign(); // alone there is nobody to wait for
    }
    campaignIfWanted();
    ownRemoval.handOver();
    plannedStop.advance(writes.holdsForwarded(), reads);
    reads.begin();
    while (node.hasReady()) {
      if (node.isLeader()) {
        world.failpoints().reach(Failpoint.RAFT_BEFORE_LEADER_SEND); // also without peers
      }
      handle(node.ready());
      flush();
      world.failpoints().reach(Failpoint.RAFT_BEFORE_ADVANCE);
    }
    flush();
  }

  private void flush() {
    if (unflushed) {
      unflushed = false;
      links.flush();
    }
  }

  /// A candidate asks for votes once its term and the log it boasts of are durable. Did it forget them, it might stand in
  /// that term again with less in its log, and win by votes that were given for more. Raft's storage work comes last in
  /// a Ready, and is never missing in one that begins a term.
  private void handle(Ready ready) {
    publish();
    for (int i = 0; i < ready.readStates().size(); i++) {
      reads.confirmed(ready.readStates().get(i));
    }
    ownRemoval.logged(ready.entries());
    boolean decides = fence.closesWith(ready);
    List<Message> candidacy = new ArrayList<>();
    for (int i = 0; i < ready.messages().size(); i++) {
      switch (ready.messages().get(i)) {
        case Message.Vote vote -> candidacy.add(vote);
        case Message.StorageAppend append -> {
          save(append.before(candidacy), ready.mustSync(), decides);
          candidacy.clear();
        }
        case Message other -> pass(other);
      }
    }
    Invariant.check(candidacy.isEmpty(), "votes asked for in a term that goes to no log");
  }

  /// A leader whose WAL hangs behind the fence cannot hand over. It falls silent, so that the others elect another.
  private void pass(Message message) {
    if (stalls.isWalHung()) {
      fence.pass(message);
    } else {
      fence.passKeepingLeader(message);
    }
  }

  /// A new commit index alone needs no sync. If no earlier append is under way either, the responses go out at once, and
  /// the log loop is not woken.
  ///
  /// @param mustSync whether it has entries, a new term or a new vote
  /// @param decides whether it says that a change of members is committed
  private void save(Message.StorageAppend append, boolean mustSync, boolean decides) {
    if (!mustSync && !decides && append.snapshot().isEmpty() && !isAppending()) {
      logLoop.appendCommitIndex(append.hardState());
      respond(append);
      return;
    }
    appends.begun();
    tell(append);
    if (decides) {
      fence.await(append);
    }
    logLoop.append(append, decides, whenDurable);
  }

  private void carryOut(Message message) {
    switch (message) {
      case Message.StorageApply apply -> applyLoop.apply(apply, appends.committed(apply.entries()), this);
      case Message.InstallSnapshot snapshot -> {
        lagging.getsSnapshot(snapshot.to());
        snapshots.send(snapshot, () -> snapshotSent(snapshot.to(), false));
      }
      default -> send(message);
    }
  }

  private void tell(Message.StorageAppend append) {
    if (!append.snapshot().isEmpty()) {
      tap.logBegins(append.snapshot().index(), append.snapshot().term());
    }
    if (!append.entries().isEmpty()) {
      tap.logged(append.entries());
    }
  }

  /// Before anything of this Ready leaves: whoever sees an effect of a commit must also see the commit index.
  private void publish() {
    RaftStatus before = status;
    RaftStatus now = RaftStatus.of(node, soleVoter);
    availability.changed(before, now);
    status = now;
    if (now.lead() != before.lead()) {
      leadershipLog.changed(before.lead(), now.lead(), now.term());
      lifecycle.leaderChanged(before.lead(), now.lead(), now.term());
      reads.leaderChanged(now.lead());
      heartbeats.leaderChanged();
    }
    if (now.leader() && before.leader() && now.term() == before.term() && now.committed() > before.committed()) {
      tap.committed(now.committed(), now.term());
    }
    if (now.leader() != before.leader()) {
      // the last index is at or behind the leader's own empty entry
      applyLoop.leadershipChanged(now.leader() ? now.term() : 0, node.lastIndex());
    }
  }

  public void stop() {
    stopping = true;
    loop.execute(reads::close);
    loop.execute(plannedStop::end);
    loop.stop();
  }

  public boolean awaitStopped(long timeoutNanos) throws InterruptedException {
    if (!loop.awaitStopped(timeoutNanos)) {
      return false;
    }
    reads.close(); // also after a failure of the loop: the memory budget outlives a member
    writes.close();
    return true;
  }
}
