package dev.kvorum.node;

import dev.kvorum.backup.ship.BackupTarget;
import dev.kvorum.backup.ship.ContinuousBackup;
import dev.kvorum.backup.start.AutoRestore;
import dev.kvorum.backup.start.StoreReader;
import dev.kvorum.env.World;
import dev.kvorum.healing.Healing;
import dev.kvorum.healing.join.ForcedStart;
import dev.kvorum.healing.join.StartState;
import dev.kvorum.healing.join.StartupLinks;
import dev.kvorum.healing.start.StartMachine;
import dev.kvorum.healing.succession.CommandService;
import dev.kvorum.healing.succession.RunningMember;
import dev.kvorum.healing.succession.Succession;
import dev.kvorum.inspect.InspectionServices;
import dev.kvorum.member.Extension;
import dev.kvorum.member.Member;
import dev.kvorum.member.access.Credentials;
import dev.kvorum.member.bootstrap.BackupAccess;
import dev.kvorum.member.bootstrap.FirstStart;
import dev.kvorum.member.bootstrap.RestoreSource;
import dev.kvorum.member.bootstrap.Startup;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.AuditListener;
import dev.kvorum.member.host.HealingEvent;
import dev.kvorum.member.host.MemberContext;
import dev.kvorum.member.host.RaftTap;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.quota.PrefixQuota;
import dev.kvorum.node.audit.AuditLog;
import dev.kvorum.node.auth.BcryptPasswords;
import dev.kvorum.node.auth.TokenOptions;
import dev.kvorum.node.call.CallHandler;
import dev.kvorum.node.call.CallTracer;
import dev.kvorum.node.call.ClusterCommandCalls;
import dev.kvorum.node.call.RpcDispatcher;
import dev.kvorum.node.call.RpcMetrics;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running member with its credentials, audit log, metrics and RPCs, but without sockets. Thread-safe.
///
/// A transport passes its calls to [#calls] once [#whenReady] has completed.
public final class Node implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);

  /// After this time, a disk counts as stuck and its files stay locked.
  private static final long STOP_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final EtcdMetrics metrics;
  private final PeerLinks links;
  private final CallTracer tracer;
  private final @Nullable AuditLog audit;
  private final MemberObserver observer;
  private final Member member;
  private final MetricsSource page;
  private final RpcDispatcher calls;
  private boolean closed;

  private Node(
      NodeSettings settings, NodeEnvironment environment, @Nullable AuditLog audit, MemberObserver observer,
      Member member, CallHandler clusterCommands) {
    World world = environment.world();
    this.metrics = environment.metrics();
    this.links = environment.links();
    this.tracer = environment.tracer();
    this.audit = audit;
    this.observer = observer;
    this.member = member;
    QuotaMetrics quotas = settings.quotas() == null ? null : new QuotaMetrics(metrics.registry(), member.quotas());
    this.page = new MetricsSource(metrics, member, quotas);
    RpcMetrics callMetrics = new RpcMetrics(metrics, settings.extensiveMetrics(), world.clock()::nanos);
    this.calls =
        new RpcDispatcher(
            member, settings.calls(), callMetrics, metrics.registry(), tracer, world.clock(), clusterCommands);
    observer.reportTo(calls);
    describeMember();
    ContinuousBackup backup = member.extension(ContinuousBackup.class);
    if (backup != null) {
      BackupMetrics.addTo(metrics.registry(), backup.status(), backup.options());
    }
  }

  /// Opens the data directory and starts the member. A failed start leaves nothing running.
  ///
  /// @param firstStart asked how the member enters its cluster, if the directory is empty
  /// @throws IOException with etcd's text, if the settings or the data cannot be used
  public static Node start(NodeSettings settings, NodeEnvironment environment, FirstStart firstStart)
      throws IOException {
    Entry alone = new Entry(Startup.of(firstStart), null);
    return launch(settings, environment, event -> {}, (context, target, reports) -> alone);
  }

  /// The same for a member with peers, which it asks whether a `--force-new-cluster` is left over. It does not start
  /// on the data of a cluster that a successor has replaced.
  ///
  /// @param links are closed by the node
  public static Node start(
      NodeSettings settings, NodeEnvironment environment, FirstStart firstStart, StartupLinks links)
      throws IOException {
    Startup plain = ForcedStart.around(links, force -> Startup.of(firstStart, force));
    return launch(
        settings, environment, event -> {},
        (context, target, reports) -> {
          Succession succession = succession(settings.member(), links, context, target, Succession.Listener.NONE);
          return new Entry(succession.guard(plain), succession);
        });
  }

  /// What a member needs that finds its own way into its cluster.
  ///
  /// @param links are closed by the node
  /// @param onHealing hears each healing step, on any thread
  /// @param onState hears each state of the start, on any thread
  /// @param onLeaderless gets the calls that the client ports are to serve before the member is ready, or null for none
  public record AutoJoin(
      StartupLinks links, Consumer<HealingEvent> onHealing, Consumer<StartState> onState,
      Consumer<@Nullable CallHandler> onLeaderless) {}

  /// The same for such a member. Blocks until it has a place in its cluster.
  public static Node start(NodeSettings settings, NodeEnvironment environment, AutoJoin auto) throws IOException {
    return launch(
        settings, environment, auto.onHealing(),
        (context, target, reports) -> join(settings, auto, context, target, reports));
  }

  /// How the member enters its cluster.
  ///
  /// @param succession null for a member without a peer port
  private record Entry(Startup startup, @Nullable Succession succession) {}

  @FunctionalInterface
  private interface Entries {
    Entry create(MemberContext context, @Nullable BackupTarget target, HealingReports reports);
  }

  private static Node launch(
      NodeSettings settings, NodeEnvironment environment, Consumer<HealingEvent> onHealing, Entries entries)
      throws IOException {
    World world = environment.world();
    AuditLog audit = null;
    Succession succession = null;
    Member member = null;
    try {
      audit = openAudit(settings.audit(), environment.metrics());
      AuditListener listener = audit == null ? AuditListener.NONE : audit;
      HealingReports reports = new HealingReports(world, settings.member(), environment.metrics().registry(), audit);
      MemberObserver observer =
          new MemberObserver(environment.metrics(), environment.onHalt(), reports.andThen(onHealing));
      MemberContext context =
          new MemberContext(
              world, environment.memory(), environment.links(), credentials(settings.auth(), environment), observer,
              observer, RaftTap.NONE, listener);
      BackupTarget target = settings.backup() == null ? null : settings.backup().open();
      Entry entry = entries.create(context, target, reports);
      succession = entry.succession();
      Extension.Factory extensions = extensions(target, succession, settings.quotas(), environment);
      member =
          DataDirectoryLock.whenFree(
              world.disk(), settings, () -> Member.start(context, settings.member(), entry.startup(), extensions));
      CallHandler commands = new ClusterCommandCalls(succession == null ? null : succession.commands(), listener);
      return new Node(settings, environment, audit, observer, member, commands);
    } catch (IOException | RuntimeException e) {
      if (succession != null) {
        succession.close();
      }
      end(member, environment.tracer(), audit);
      throw e;
    }
  }

  private static Entry join(
      NodeSettings settings, AutoJoin auto, MemberContext context, @Nullable BackupTarget target,
      HealingReports reports) {
    Succession.Listener ports =
        new Succession.Listener() {
          @Override
          public void entered(StartState state) {
            reports.entered(state);
            auto.onState().accept(state);
          }

          @Override
          public void leaderless(@Nullable CommandService commands) {
            auto.onLeaderless().accept(commands == null ? null : new ClusterCommandCalls(commands, context.audit()));
          }
        };
    Succession succession = succession(settings.member(), auto.links(), context, target, ports);
    RestoreSource restore = restoreSource(settings, context.world(), target);
    return new Entry(StartMachine.through(auto.links(), restore, succession), succession);
  }

  private static Succession succession(
      MemberConfig config, StartupLinks links, MemberContext context, @Nullable BackupTarget target,
      Succession.Listener listener) {
    BackupAccess backup =
        target == null ? null : new StoreReader(context.world().disk(), config, target, Thread::startVirtualThread);
    return new Succession(context, config, links, backup, listener);
  }

  /// The downloads of a restore wait for the store, so they do not run on the member's workers.
  private static @Nullable RestoreSource restoreSource(
      NodeSettings settings, World world, @Nullable BackupTarget target) {
    return target != null && settings.backup() != null && settings.backup().autoRestore()
        ? new AutoRestore(world, settings.member(), target, Thread::startVirtualThread)
        : null;
  }

  /// Healing, `etcdctl cluster`, the backup, inspection, and the reload of the quotas.
  private static Extension.Factory extensions(
      @Nullable BackupTarget target, @Nullable Succession succession, @Nullable QuotaSource source,
      NodeEnvironment environment)
      throws IOException {
    List<PrefixQuota> quotas = source == null ? List.of() : source.read();
    if (target != null) {
      environment.memory().planBackup();
    }
    return (local, actions) -> {
      Healing healing =
          succession == null ? new Healing(local, actions) : new Healing(local, actions, succession.status());
      RunningMember commands = succession == null ? null : succession.extension(local, actions);
      ContinuousBackup backup = target == null ? null : new ContinuousBackup(local, target);
      InspectionServices inspection =
          new InspectionServices(local, BuildInfo.program(), environment.files(), backup, commands);
      QuotaReload reload = source == null ? null : new QuotaReload(local, source, quotas);
      return Stream.<@Nullable Extension>of(healing, commands, backup, inspection, reload)
          .filter(Objects::nonNull).toList();
    };
  }

  private static @Nullable AuditLog openAudit(NodeSettings.@Nullable Audit audit, EtcdMetrics metrics)
      throws IOException {
    return audit == null ? null : AuditLog.open(audit.file(), audit.rotation(), Clock.systemUTC(), metrics.registry());
  }

  private static Credentials credentials(NodeSettings.Auth auth, NodeEnvironment environment) throws IOException {
    return new Credentials(
        new BcryptPasswords(environment.hashing(), auth.bcryptCost()),
        new SecureRandom(),
        TokenOptions.read(auth.token(), () -> Instant.ofEpochMilli(environment.world().clock().wallMillis())),
        auth.tokenNanos(),
        environment.identities());
  }

  private void describeMember() {
    MemberObserver.readLive(metrics, member);
    MemoryMetrics.addTo(metrics.registry(), member);
    AdmissionMetrics.addTo(metrics.registry(), member.fairness());
    metrics.quotaBackendBytes.set(member.config().backend().quotaBytes());
    metrics.serverVersion.labels(MemberConfig.ETCD_VERSION).set(1);
    BuildInfo.addTo(metrics.registry());
    metrics.goVersion.labels(BuildInfo.runtime()).set(1);
    String id = Long.toHexString(member.memberId());
    metrics.serverId.labels(id).set(1);
    metrics.knownPeers.labels(id, id).set(1);
  }

  /// Completes when the cluster knows this member and clients can be served. Fails if the member halts first.
  public CompletableFuture<Void> whenReady() {
    return observer.whenReady();
  }

  /// Completes when the cluster has removed this member. The caller then closes the node.
  public CompletableFuture<Void> whenRemoved() {
    return observer.whenRemoved();
  }

  public Member member() {
    return member;
  }

  /// Serves the calls of every transport.
  public RpcDispatcher calls() {
    return calls;
  }

  public EtcdMetrics metrics() {
    return metrics;
  }

  /// Renders all metrics in the format of [dev.kvorum.node.metrics.MetricsPage]. This takes milliseconds.
  public byte[] metricsPage() {
    return page.answer();
  }

  /// Ends the open streams, transfers leadership, and ends the loops, the links, the tracer and the audit log. A second
  /// call does nothing.
  ///
  /// It waits for a slow disk even if the thread was interrupted before, because files that stay locked would keep the
  /// next node from starting.
  @Override
  public synchronized void close() {
    handOver();
    closeWithoutTransfer();
  }

  /// Like [#close], for a caller that has transferred leadership itself, or stops the whole cluster.
  public synchronized void closeWithoutTransfer() {
    if (!closed) {
      closed = true;
      calls.endStreams();
      end(member, tracer, audit);
    }
  }

  /// Ends only the links, the tracer and the audit log, so that the data directory stays as a crash leaves it. The
  /// caller ends the loops and closes the files.
  public synchronized void abandon() {
    if (!closed) {
      closed = true;
      links.stop();
      end(null, tracer, audit);
    }
  }

  /// Whether the node has been closed or abandoned.
  public synchronized boolean isClosed() {
    return closed;
  }

  /// Ends the open streams, and waits for [Member#handOver], which saves the other members an election. The node must
  /// be closed next.
  public synchronized void handOver() {
    if (closed) {
      return;
    }
    calls.endStreams();
    boolean interrupted = Thread.interrupted();
    CountDownLatch done = new CountDownLatch(1);
    member.handOver(done::countDown);
    try {
      if (!done.await(member.config().handOverNanosMax(), TimeUnit.NANOSECONDS)) {
        LOG.warn("leadership transfer failed; another member is about to be elected");
      }
    } catch (InterruptedException e) {
      interrupted = true;
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private static void end(@Nullable Member member, CallTracer tracer, @Nullable AuditLog audit) {
    boolean interrupted = Thread.interrupted();
    try {
      if (member != null) {
        member.stop(STOP_NANOS);
      }
    } catch (InterruptedException e) {
      interrupted = true;
    } catch (IOException | RuntimeException e) {
      LOG.atWarn().setCause(e).log("closing was not clean");
    }
    tracer.end();
    if (audit != null) {
      audit.end();
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
