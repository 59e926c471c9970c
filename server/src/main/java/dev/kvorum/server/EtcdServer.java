package dev.kvorum.server;

import dev.kvorum.env.Posix;
import dev.kvorum.env.World;
import dev.kvorum.member.Member;
import dev.kvorum.member.access.Credentials;
import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.RaftTap;
import dev.kvorum.member.host.Surroundings;
import dev.kvorum.member.host.Witness;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.node.BuildInfo;
import dev.kvorum.node.DataDirectory;
import dev.kvorum.node.audit.AuditLog;
import dev.kvorum.node.auth.BcryptPasswords;
import dev.kvorum.node.auth.TokenOptions;
import dev.kvorum.node.call.CallTracer;
import dev.kvorum.node.call.RpcDispatcher;
import dev.kvorum.node.call.RpcMetrics;
import dev.kvorum.server.cluster.ClusterEntry;
import dev.kvorum.server.cluster.PeerHttpApi;
import dev.kvorum.server.cluster.PeerPort;
import dev.kvorum.server.config.FeatureGates.Gate;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.config.ServerConfig.Limits;
import dev.kvorum.server.debug.DebugPages;
import dev.kvorum.server.gateway.Gateway;
import dev.kvorum.server.grpc.FirstRequest;
import dev.kvorum.server.grpc.GrpcLimits;
import dev.kvorum.server.grpc.GrpcServer;
import dev.kvorum.server.http.CleanPaths;
import dev.kvorum.server.http.Cors;
import dev.kvorum.server.http.HostWhitelist;
import dev.kvorum.server.http.HttpDeadlines;
import dev.kvorum.server.http.HttpFront;
import dev.kvorum.server.http.HttpHandler;
import dev.kvorum.server.http.HttpRoutes;
import dev.kvorum.server.metrics.ProcessMetrics;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.peer.Dialling;
import dev.kvorum.server.peer.HttpLinks;
import dev.kvorum.server.peer.LinkSettings;
import dev.kvorum.server.tls.MemberTls;
import dev.kvorum.server.tracing.Tracing;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One running member with its sockets.
///
/// [#start] puts it together in the order operators know from the log: directories, sockets, the member. Once the
/// cluster knows the member ([#whenReady]), [#serveClients] opens the doors. [#stop] goes the other way, from any of
/// these states.
public final class EtcdServer {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdServer.class);
  private static final long CONNECTIONS_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /// How long a large answer waits for its client to read on, before others take its place.
  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(30);

  /// How long another member may take to accept a connection, besides the time of an election.
  private static final long DIAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// A supervisor waits: longer than it takes when all is well, and no more.
  private static final long HANDING_OVER_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  /// After which a disk counts as stuck, and its files stay locked. A process that ends does not wait for it.
  private static final long LOOPS_GRACE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final ServerConfig config;
  private final Listeners listeners;
  private final MemberTls tls;
  private final EtcdMetrics metrics;
  private final MemberObserver observer;
  private final @Nullable AuditLog audit;
  private final Member member;
  private final HttpFront http;
  private final HttpFront clientHttp;
  private final GrpcServer grpc;
  private final CallTracer tracer;

  /// Hears that a running server cannot go on. Called once, on a loop of the member.
  @FunctionalInterface
  public interface OnHalt {
    void halted(String what, Throwable cause);
  }

  private EtcdServer(
      ServerConfig config,
      Listeners listeners,
      EtcdMetrics metrics,
      @Nullable AuditLog audit,
      OnHalt onHalt,
      SharedResources shared,
      long stallNanos)
      throws IOException {
    this.config = config;
    this.listeners = listeners;
    this.metrics = metrics;
    this.audit = audit;
    this.tls = new MemberTls(config, shared.handshakes());
    this.observer = new MemberObserver(metrics, onHalt);
    MemberConfig settings = MemberSettings.of(config);
    World world = shared.world();
    Dialling dialling = new Dialling(tls.dialling(), Dialling.localAddress(config));
    HttpLinks links =
        new HttpLinks(
            world,
            shared.budget(),
            shared.peers(),
            linkSettings(settings, dialling),
            PeerHttpApi::new,
            metrics);
    PeerPort port = new PeerPort(links.handler());
    servePeers(port, shared.budget());
    Surroundings around =
        new Surroundings(
            world, shared.budget(), links, credentials(shared), observer, observer, RaftTap.NONE,
            audit == null ? Witness.NONE : audit);
    ClusterEntry entry =
        new ClusterEntry(config, shared.peers().next(), dialling, settings.requestTimeoutNanos());
    this.member = Succession.whenFree(settings.dbFile(), () -> Member.start(around, settings, entry));
    port.open(member.peers());
    HttpRoutes pages =
        new HttpRoutes(
            member, new MetricsSource(metrics, member)::answer, shared.loops().workers(), metrics,
            DebugPages.ofMember(member, config.monitoring().pprof()));
    this.tracer = config.tracing().enabled() ? Tracing.start(config.tracing()) : CallTracer.NONE;
    RpcDispatcher calls = dispatcher(world, stallNanos);
    this.http = httpFront(pages);
    this.clientHttp = config.listeners().grpcGateway() ? httpFront(gateway(calls, pages)) : http;
    this.grpc = grpcServer(calls, shared.connections());
    StartReport.logQuota(config.backend());
  }

  private Credentials credentials(SharedResources shared) throws IOException {
    ServerConfig.Auth auth = config.auth();
    return new Credentials(
        new BcryptPasswords(shared.hashing(), auth.bcryptCost()),
        new SecureRandom(),
        TokenOptions.read(auth.token()),
        TimeUnit.SECONDS.toNanos(auth.tokenTtlSeconds()));
  }

  /// Starts a member. It elects a leader, or finds one, by itself.
  ///
  /// @throws IOException in etcd's words when it cannot: address in use, directory unusable, data that does not fit
  public static EtcdServer start(ServerConfig config, OnHalt onHalt) throws IOException {
    return start(config, onHalt, SharedResources.ofThisProcess(), STALL_NANOS);
  }

  /// @param stallNanos how long a large answer waits for a client that does not read
  static EtcdServer start(ServerConfig config, OnHalt onHalt, SharedResources shared, long stallNanos)
      throws IOException {
    // said before anything else: what follows may read, or wait, for long
    Listeners listeners = new Listeners(config.listeners(), shared.connections(), shared.peers());
    try {
      return start(config, listeners, onHalt, shared, stallNanos);
    } catch (IOException | RuntimeException e) {
      listeners.end();
      throw e;
    }
  }

  private static EtcdServer start(
      ServerConfig config, Listeners listeners, OnHalt onHalt, SharedResources shared, long stallNanos)
      throws IOException {
    DataDirectory directory = DataDirectory.inspect(config.dataDir());
    LOG.atInfo().addKeyValue("listen-peer-urls", GoUrl.texts(config.listeners().peer()))
        .log("configuring peer listeners");
    LOG.atInfo().addKeyValue("listen-client-urls", GoUrl.texts(config.listeners().client()))
        .log("configuring client listeners");
    StartReport.log(config, directory.initialized());
    shared.memory().log();
    directory.makeWritable();
    if (config.backend().lockMemory()) {
      Posix.lockMemory();
    }
    EtcdServer server = create(config, listeners, onHalt, shared, stallNanos);
    server.describe();
    server.serveMetrics();
    return server;
  }

  private static EtcdServer create(
      ServerConfig config, Listeners listeners, OnHalt onHalt, SharedResources shared, long stallNanos)
      throws IOException {
    EtcdMetrics metrics = new EtcdMetrics();
    if (config.audit().path().isEmpty()) {
      return new EtcdServer(config, listeners, metrics, null, onHalt, shared, stallNanos);
    }
    AuditLog audit =
        AuditLog.open(
            MemberSettings.auditFile(config.audit()), MemberSettings.rotation(config.audit().rotation()),
            Clock.systemUTC(), metrics.registry());
    try {
      return new EtcdServer(config, listeners, metrics, audit, onHalt, shared, stallNanos);
    } catch (IOException | RuntimeException e) {
      audit.end();
      throw e;
    }
  }

  private void describe() {
    MemberObserver.readLive(metrics, member);
    metrics.quotaBackendBytes.set(config.backend().quotaBytes());
    metrics.serverVersion.labels(BuildInfo.ETCD_VERSION).set(1);
    metrics.goVersion.labels(BuildInfo.runtime()).set(1);
    String id = Long.toHexString(member.memberId());
    metrics.serverId.labels(id).set(1);
    metrics.knownPeers.labels(id, id).set(1);
    for (Gate gate : Gate.values()) {
      metrics.featureEnabled.labels(gate.name(), gate.stage()).set(config.gates().isOn(gate));
    }
    ProcessMetrics.addTo(metrics.registry());
    MemoryMetrics.addTo(metrics.registry(), member);
    LOG.atInfo()
        .addKeyValue("local-member-id", id)
        .addKeyValue("initial-advertise-peer-urls", GoUrl.texts(config.listeners().advertisePeer()))
        .addKeyValue("listen-peer-urls", GoUrl.texts(config.listeners().peer()))
        .addKeyValue("advertise-client-urls", GoUrl.texts(config.listeners().advertiseClient()))
        .addKeyValue("listen-client-urls", GoUrl.texts(config.listeners().client()))
        .addKeyValue("listen-metrics-urls", GoUrl.texts(config.listeners().metrics()))
        .log("now serving peer/client/metrics");
  }

  private void servePeers(PeerPort port, MemoryBudget memory) {
    HttpDeadlines deadlines =
        HttpDeadlines.ofPeers(config.raft().readTimeoutNanos(), config.raft().writeTimeoutNanos());
    listeners.peers().serve(tls::peers, new HttpFront(new CleanPaths(port), memory, deadlines)::addTo);
    for (String address : listeners.peers().names()) {
      LOG.atInfo().addKeyValue("address", address).log("serving peer traffic");
    }
  }

  private LinkSettings linkSettings(MemberConfig settings, Dialling dialling) {
    return new LinkSettings(
        settings.advertised().peer(),
        DIAL_NANOS + settings.raft().electionNanos(),
        config.raft().readTimeoutNanos(),
        config.raft().writeTimeoutNanos(),
        dialling);
  }

  private HttpFront httpFront(HttpHandler pages) {
    HttpHandler guarded =
        new HostWhitelist(config.security().hostWhitelist(), new Cors(config.security().cors(), new CleanPaths(pages)));
    return new HttpFront(guarded, member.memory(), HttpDeadlines.OF_CLIENTS);
  }

  private HttpHandler gateway(RpcDispatcher calls, HttpHandler others) {
    return new Gateway(calls, () -> !member.admission().isOpen(), others);
  }

  private void serveMetrics() {
    listeners.metrics().serve(tls::http, http::addTo);
    for (GoUrl url : config.listeners().metrics()) {
      LOG.atInfo().addKeyValue("address", url.text()).log("serving metrics");
    }
  }

  /// Completes when the cluster knows this member and clients can be served; with the reason when the member halted
  /// first.
  public CompletableFuture<Void> whenReady() {
    return observer.whenReady();
  }

  /// Completes when the cluster has removed this member for good; it is to be stopped then.
  public CompletableFuture<Void> whenRemoved() {
    return observer.whenRemoved();
  }

  /// Opens the doors to clients.
  ///
  /// @throws IOException when gRPC cannot begin
  public void serveClients() throws IOException {
    boolean split = !config.listeners().clientHttp().isEmpty();
    grpc.start();
    listeners.clients()
        .serve(
            urls -> tls.clients(urls, !split),
            pipeline -> FirstRequest.await(pipeline, grpc, split ? null : clientHttp));
    listeners.clientHttp().serve(tls::http, clientHttp::addTo);
    listeners.clients().log(split ? "grpc" : "grpc+http");
    listeners.clientHttp().log("http");
  }

  private int requestBytesMax() {
    return Math.clamp(config.limits().maxRequestBytes(), 0, Integer.MAX_VALUE / 4);
  }

  private RpcDispatcher dispatcher(World world, long stallNanos) {
    RpcDispatcher calls =
        new RpcDispatcher(
            member,
            new RpcDispatcher.Limits(requestBytesMax(), config.limits().warningUnaryRequestNanos(), stallNanos),
            new RpcMetrics(metrics, config.monitoring().extensive(), world.clock()::nanos),
            tracer,
            world.clock());
    observer.onLeaderLost(calls::leaderLost);
    return calls;
  }

  private GrpcServer grpcServer(RpcDispatcher calls, EventLoops loops) {
    Limits limits = config.limits();
    GrpcLimits connections =
        new GrpcLimits(
            requestBytesMax(),
            limits.maxConcurrentStreams(),
            limits.keepaliveMinTimeNanos(),
            limits.keepaliveIntervalNanos(),
            limits.keepaliveTimeoutNanos());
    return new GrpcServer(calls, connections, loops);
  }

  /// Where clients are served, in the order of `--listen-client-urls`.
  public List<InetSocketAddress> clientAddresses() {
    return listeners.clients().addresses();
  }

  /// The member, for who runs the server in its own process.
  public Member member() {
    return member;
  }

  /// Refuses new work, lets what is under way end, closes sockets and files. It waits for a slow disk,
  /// also on a thread that has been interrupted: half a stop would keep the directory from the next server.
  public void stop() {
    boolean interrupted = Thread.interrupted();
    closingLine("closing etcd server");
    try {
      endConnections();
      handOver();
      member.stop(LOOPS_GRACE_NANOS);
    } catch (InterruptedException e) {
      interrupted = true;
    } catch (IOException | RuntimeException e) {
      LOG.atWarn().setCause(e).log("closing was not clean");
    }
    stopPeers();
    tracer.end();
    if (audit != null) {
      audit.end();
    }
    closingLine("closed etcd server");
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /// So that nobody waits for an election.
  private void handOver() throws InterruptedException {
    CountDownLatch done = new CountDownLatch(1);
    member.handOver(done::countDown);
    if (!done.await(HANDING_OVER_NANOS, TimeUnit.NANOSECONDS)) {
      LOG.warn("leadership transfer failed; another member is about to be elected");
    }
  }

  private void stopPeers() {
    List<String> addresses = listeners.peers().names();
    for (String address : addresses) {
      LOG.atInfo().addKeyValue("address", address).log("stopping serving peer traffic");
    }
    listeners.end();
    for (String address : addresses) {
      LOG.atInfo().addKeyValue("address", address).log("stopped serving peer traffic");
    }
  }

  /// Requests that are being answered have a moment still.
  private void endConnections() throws InterruptedException {
    listeners.clients().refuse();
    listeners.clientHttp().refuse();
    listeners.metrics().refuse();
    grpc.stop();
    grpc.awaitIdle(CONNECTIONS_GRACE_NANOS);
    listeners.clients().connections().cutAll();
    listeners.metrics().connections().cutAll();
    grpc.awaitIdle(CONNECTIONS_GRACE_NANOS);
  }

  private void closingLine(String message) {
    LOG.atInfo()
        .addKeyValue("name", config.name())
        .addKeyValue("data-dir", config.dataDir().toString())
        .addKeyValue("advertise-peer-urls", GoUrl.texts(config.listeners().advertisePeer()))
        .addKeyValue("advertise-client-urls", GoUrl.texts(config.listeners().advertiseClient()))
        .log(message);
  }
}
