package dev.kvorum.member;

import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Failpoint;
import dev.kvorum.env.Failpoints;
import dev.kvorum.env.World;
import dev.kvorum.member.access.Admission;
import dev.kvorum.member.access.OutsideIdentities;
import dev.kvorum.member.access.OutsideLogins;
import dev.kvorum.member.access.Passwords;
import dev.kvorum.member.apply.AppliedState;
import dev.kvorum.member.auth.AuthService;
import dev.kvorum.member.auth.FairPasswords;
import dev.kvorum.member.bootstrap.Bootstrap;
import dev.kvorum.member.bootstrap.DamageRemedy;
import dev.kvorum.member.bootstrap.DamagedDataException;
import dev.kvorum.member.bootstrap.FirstStart;
import dev.kvorum.member.bootstrap.Startup;
import dev.kvorum.member.cluster.ClusterService;
import dev.kvorum.member.cluster.DowngradeService;
import dev.kvorum.member.cluster.ReadReplicas;
import dev.kvorum.member.concurrency.Turns;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.consensus.LeaderTransfers;
import dev.kvorum.member.host.AuditListener;
import dev.kvorum.member.host.Damage;
import dev.kvorum.member.host.HealingLog;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.host.MemberContext;
import dev.kvorum.member.host.ServingStatus;
import dev.kvorum.member.kv.KvService;
import dev.kvorum.member.lease.LeaseService;
import dev.kvorum.member.maintenance.MaintenanceService;
import dev.kvorum.member.peer.PeerService;
import dev.kvorum.member.peer.PeerView;
import dev.kvorum.member.placement.PlacementStatus;
import dev.kvorum.member.quota.QuotaCheck;
import dev.kvorum.member.quota.Quotas;
import dev.kvorum.member.read.ReadIndex;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Headers;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.storage.StorageJobs;
import dev.kvorum.member.watch.WatchHub;
import dev.kvorum.state.alarm.AlarmMember;
import dev.kvorum.state.backend.BackendSize;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.membership.MembershipView;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.schema.Version;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One running member: its [Replica], and the services that the transports and the other members call.
///
/// ```java
/// Member member = Member.start(context, config, firstStart);   // Lifecycle.ready follows once it serves
/// member.kv().put(…);
/// member.stop(timeoutNanos);
/// ```
public final class Member {
  private static final Logger LOG = LoggerFactory.getLogger(Member.class);

  private final MemberConfig config;
  private final MemoryBudget memory;
  private final Replica replica;
  private final Admission admission;
  private final Turns turns = new Turns();
  private final AuditListener audit;
  private final Failpoints failpoints;
  private final KvService kv;
  private final LeaseService leases;
  private final MaintenanceService maintenance;
  private final ClusterService cluster;
  private final AuthService auth;
  private final DowngradeService downgrades;
  private final Peers peers;
  private final AtomicBoolean stopped = new AtomicBoolean();

  private Member(MemberContext context, MemberConfig config, Startup.Result started, Extension.Factory extensions) {
    Bootstrap boot = started.boot();
    World world = context.world();
    this.config = config;
    this.memory = context.memory();
    this.audit = context.audit();
    this.failpoints = world.failpoints();
    Replica own = new Replica(context, config, boot, started.check());
    this.replica = own;
    own.damage.whenFound(finding -> context.lifecycle().servingChanged());
    AppliedState state = own.state;
    Headers headers = own.headers;
    ReadIndex readIndex = own.readIndex;
    StorageJobs jobs = own.jobs;
    OutsideIdentities identities = context.credentials().outside();
    int threads = Passwords.threads(world.loops().parallelism());
    OutsideLogins outside =
        identities == null
            ? null
            : new OutsideLogins(identities, state::rights, readIndex::await, own.fairness, threads);
    this.admission =
        new Admission(
            state::rights, own.tokens, context.credentials(), outside, own.applyLoop::appliedIndex, this::hasLeader,
            readIndex::await);
    this.kv =
        new KvService(
            world, config, own.proposals, readIndex, own.quota, state::view, admission, headers, jobs.compaction(),
            own.times, own.fairness, new QuotaCheck(own.quotas, admission, readIndex::await));
    own.viewRenewal.add(kv::renewViews);
    this.leases =
        new LeaseService(
            world, config, context.links(), own.leaderCalls, state, own.applyLoop, own.raftLoop, own.proposals,
            own.quota, own.leaseKeeper, headers, memory, own.peers::view);
    leases.serve(own.peerMethods);
    this.maintenance =
        new MaintenanceService(
            world, config, state, own.versions::storage, own.applyLoop, own.raftLoop, own.backendLoop, own.proposals,
            jobs.commits(), jobs.defragmentation(), headers, own.keyHasher, own.damage, context.meters(),
            own.placement);
    this.cluster =
        new ClusterService(
            world, config, own.raftLoop, readIndex, own.applyLoop, own.proposals, own.leaderCalls, context.links(),
            state::membership, headers, context.meters(), this::checkPromotion);
    cluster.serve(own.peerMethods);
    this.auth =
        new AuthService(
            readIndex, own.proposals, state::rights, context.credentials(),
            new FairPasswords(own.fairness, context.credentials().passwords(), world.loops()), state::currentRevision,
            headers);
    this.downgrades =
        new DowngradeService(readIndex, own.proposals, state::membership, state::currentRevision, headers);
    this.peers = new Peers(config, own, boot.snapStore(), admission, leases, cluster);
    MemberView view = new MemberView(context, config, own, peers, admission);
    own.extensions = extensions.create(view, new MemberActions(own, context.lifecycle()));
  }

  /// Starts a member as etcd does, without extensions.
  ///
  /// @param firstStart determines how this member enters its cluster, if it has never started
  public static Member start(MemberContext context, MemberConfig config, FirstStart firstStart) throws IOException {
    return start(context, config, Startup.of(firstStart), Extension.Factory.NONE);
  }

  /// Opens the directory, recovers, and starts the loops.
  ///
  /// @throws dev.kvorum.member.bootstrap.StartupException when configuration and directory do not fit together
  /// @throws IOException when the disk fails, the data is damaged, or `startup` finds no cluster
  public static Member start(MemberContext context, MemberConfig config, Startup startup, Extension.Factory extensions)
      throws IOException {
    HealingLog log = new HealingLog(context.world().clock(), context.lifecycle());
    MemoryBudget memory = context.memory();
    memory.join();
    try {
      long inflight = Math.min(config.raft().limits().inflightBytesMax(), memory.plan().inflightBytesMax());
      long loadBytes = Math.min(config.backend().heapBytesMax(), memory.plan().loadBytesMax());
      MemberConfig bounded =
          config
              .withRaft(raft -> raft.withLimits(raft.limits().withInflightBytes(inflight)))
              .withBackend(backend -> backend.withHeapBytesMax(loadBytes).withCacheBytes(memory.plan().cacheBytes()));
      Startup.Result started = startup.open(context.world(), bounded, log);
      Bootstrap boot = started.boot();
      LOG.atInfo().addKeyValue("current-rev", boot.machine().keys().currentRevision()).log("kvstore restored");
      LOG.info("bootstrap successfully");
      Member member = new Member(context, started.config(), started, extensions);
      member.replica.start(boot.log(), member.peers, boot.fresh());
      return member;
    } catch (IOException | RuntimeException e) {
      memory.leave();
      if (DamagedDataException.isDamage(e)) {
        String finding = String.valueOf(e.getMessage());
        String advice = DamageRemedy.read(context.world().disk(), config).advice(finding);
        log.report(HealingStep.DAMAGE_FOUND, finding, "the member does not start; " + advice);
      }
      throw e;
    }
  }

  private void checkPromotion(long id, Consumer<@Nullable EtcdException> then) {
    ReadReplicas known =
        extensions().stream()
            .flatMap(each -> Stream.ofNullable(each instanceof ReadReplicas replicas ? replicas : null))
            .findFirst()
            .orElse(ReadReplicas.NONE);
    known.checkPromotion(id, then);
  }

  // ---- Services ----

  /// Receives the outcome of each call through [dev.kvorum.member.RpcTable].
  AuditListener audit() {
    return audit;
  }

  /// The access checks. Clients reach them through [dev.kvorum.member.RpcTable].
  public Admission admission() {
    return admission;
  }

  List<Extension> extensions() {
    return replica.extensions;
  }

  /// The extension of that class, or null if the member has none.
  public <E extends Extension> @Nullable E extension(Class<E> type) {
    return extensions().stream().filter(type::isInstance).map(type::cast).findFirst().orElse(null);
  }

  public KvService kv() {
    return kv;
  }

  /// The quotas by prefix.
  public Quotas quotas() {
    return replica.quotas;
  }

  public WatchHub watches() {
    return replica.watchHub;
  }

  public LeaseService leases() {
    return leases;
  }

  public MaintenanceService maintenance() {
    return maintenance;
  }

  public ClusterService cluster() {
    return cluster;
  }

  /// The service that peers call.
  public PeerService peers() {
    return peers;
  }

  public AuthService auth() {
    return auth;
  }

  public DowngradeService downgrades() {
    return downgrades;
  }

  /// The memory budget for requests in flight. The transports charge it, too.
  public MemoryBudget memory() {
    return memory;
  }

  public Fairness fairness() {
    return replica.fairness;
  }

  // ---- Status ----

  /// The effective configuration, in which some limits depend on the available memory.
  public MemberConfig config() {
    return config;
  }

  public long memberId() {
    return replica.headers.memberId();
  }

  public long clusterId() {
    return replica.headers.clusterId();
  }

  public PeerView peerView() {
    return replica.peers.view();
  }

  public PlacementStatus placement() {
    return replica.placement.status();
  }

  public LeaderTransfers transfers() {
    return replica.raftLoop.transfers();
  }

  public Damage damage() {
    return replica.damage;
  }

  public boolean hasLeader() {
    return replica.raftLoop.status().lead() != 0;
  }

  /// Whether the member has a leader, or has only just lost one. Calls that require a leader are accepted then.
  public boolean expectsLeader() {
    return replica.raftLoop.expectsLeader();
  }

  /// [dev.kvorum.member.host.Lifecycle#servingChanged] reports each change.
  public ServingStatus serving() {
    return replica.damage.isFound() ? ServingStatus.QUARANTINED : replica.raftLoop.serving();
  }

  public boolean isLeader() {
    return replica.raftLoop.status().leader();
  }

  public boolean isLearner() {
    failpoints.reach(Failpoint.AFTER_IS_MEMBER_EXIST); // etcd reaches it in this check of every request
    return replica.state.isLearner();
  }

  /// Whether the member refuses most calls, as etcd's learners do. A read replica serves them all.
  public boolean isPlainLearner() {
    return isLearner() && !config.cluster().isReadReplica();
  }

  public MembershipView membership() {
    return replica.state.membership();
  }

  public List<AlarmMember> alarms() {
    return replica.state.alarms();
  }

  /// The newest published view. The caller must close it.
  public KvView view() {
    return replica.state.view();
  }

  public long currentRevision() {
    return replica.state.currentRevision();
  }

  public BackendSize backendSize() {
    return replica.state.backendSize();
  }

  /// Read transactions open on the backend's file.
  public int backendReads() {
    return replica.machine.backend().openReads();
  }

  /// Counts the changes of users and roles.
  public long authRevision() {
    return replica.state.rights().revision();
  }

  /// Null until the cluster has decided.
  public @Nullable String clusterVersion() {
    Version version = replica.state.clusterVersion();
    return version == null ? null : version.toString();
  }

  /// Null until the file records one.
  public @Nullable String storageVersion() {
    Version version = replica.versions.storage();
    return version == null ? null : version.toString();
  }

  public long raftTerm() {
    return replica.raftLoop.status().term();
  }

  public long committedIndex() {
    return replica.raftLoop.status().committed();
  }

  public long appliedIndex() {
    return replica.applyLoop.appliedIndex();
  }

  public int proposalsPending() {
    return replica.pipeline.unansweredCount();
  }

  /// Reads as a health check does. `done` gets null on success, and otherwise the reason.
  public void probe(boolean linearizable, Caller caller, Consumer<@Nullable String> done) {
    if (linearizable && replica.damage.isFound()) {
      done.accept(Damage.refusal().text());
    } else if (linearizable && !replica.isReady()) {
      done.accept("etcdserver: the member is starting");
    } else if (linearizable) {
      replica.readIndex.probe(caller, () -> done.accept(null), why -> done.accept(why.text()));
    } else {
      try (KvView view = view()) {
        Objects.requireNonNull(view);
        done.accept(null);
      } catch (EtcdException stopped) {
        done.accept(stopped.text());
      }
    }
  }

  /// Replaces the client URLs that the member has published at its start.
  ///
  /// @param done runs on some loop, when the change has been applied or has failed
  public void advertise(List<String> clientUrls, Runnable done) {
    Request change = new Request.MemberAttributesSet(memberId(), config.name(), clientUrls);
    replica.proposals.propose(Login.MEMBER, change, outcome -> done.run(), why -> done.run());
  }

  /// Starts an election without waiting for the election timeout, unless there is a leader or an election.
  public void campaignIfLeaderless() {
    replica.raftLoop.campaignIfLeaderless();
  }

  // ---- Stopping ----

  /// Whether the member takes no more requests, because it stops or has failed.
  public boolean isStopping() {
    return replica.raftLoop.isStopping();
  }

  public Turns turns() {
    return turns;
  }

  /// Before a planned stop, passes the leadership and the proposals of other members to another member. `done` runs on
  /// any thread, within [MemberConfig#handOverNanosMax].
  public void handOver(Runnable done) {
    replica.raftLoop.handOver(done);
  }

  /// Stops the loops and closes the files. Acknowledged writes are already durable. A second call does nothing.
  ///
  /// @param timeoutNanos for each loop. If a loop does not stop in time, its files stay open.
  /// @throws IOException when a loop did not stop in time, or closing the files failed
  public void stop(long timeoutNanos) throws IOException, InterruptedException {
    if (stopped.compareAndSet(false, true)) {
      try {
        replica.stop(timeoutNanos);
      } finally {
        memory.leave();
      }
    }
  }
}
