package dev.kvorum.server;

import dev.kvorum.env.Disk;
import dev.kvorum.env.Linux;
import dev.kvorum.env.World;
import dev.kvorum.member.Member;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.node.DataDirectory;
import dev.kvorum.node.Node;
import dev.kvorum.node.NodeEnvironment;
import dev.kvorum.node.NodeSettings;
import dev.kvorum.node.call.CallHandler;
import dev.kvorum.node.call.CallTracer;
import dev.kvorum.server.cluster.ClusterEntry;
import dev.kvorum.server.cluster.HttpStartupLinks;
import dev.kvorum.server.cluster.PeerHttpApi;
import dev.kvorum.server.cluster.PeerPort;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.http.CleanPaths;
import dev.kvorum.server.http.HttpDeadlines;
import dev.kvorum.server.http.HttpFront;
import dev.kvorum.server.http.StartupPages;
import dev.kvorum.server.metrics.Reloadable;
import dev.kvorum.server.net.Connections;
import dev.kvorum.server.peer.Dialling;
import dev.kvorum.server.peer.HttpLinks;
import dev.kvorum.server.peer.LinkSettings;
import dev.kvorum.server.peer.PeerClient;
import dev.kvorum.server.tls.MemberTls;
import dev.kvorum.server.tracing.Tracing;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One running member: a [Node] and its sockets.
///
/// [#start] sets up the directories, the sockets and the member, in etcd's order. Once the member is ready
/// ([#whenReady]), [#serveClients] accepts clients. [#stop] works in any of these states.
public final class EtcdServer {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdServer.class);

  /// At a stop, how long a call may still wait for a lock or an election once the member takes no new calls.
  private static final long LAST_TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /// At a stop, the least time for the running calls. Those that have waited for a lock need it to delete their keys.
  private static final long LAST_CALLS_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// A stop polls for the end of calls, so that the calls of different event loops share no counter or lock.
  private static final long POLL_MILLIS = 5;

  /// At a stop, how long a client may be silent after its last response before its connection is closed, as in etcd.
  private static final long LAST_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// At a stop, the time in which the statuses of the ended streams can leave, even if the calls have had all the time.
  private static final long LAST_STATUS_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /// How long another member may take to accept a connection, besides the time of an election.
  private static final long DIAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ServerConfig config;
  private final Listeners listeners;
  private final MemberSecurity security;
  private final MemberTls tls;
  private final Node node;
  private final Member member;
  private final ClientServices clients;
  private final OperatorPort operatorPort;

  /// Notified when a running server has to stop. Called once, on a loop of the member.
  @FunctionalInterface
  public interface OnHalt {
    void halted(String what, Throwable cause);
  }

  private EtcdServer(
      ServerConfig config, Listeners listeners, MemberSecurity security, Node node, OperatorPort operatorPort,
      ServerEnvironment environment) {
    this.operatorPort = operatorPort;
    this.config = config;
    this.listeners = listeners;
    this.security = security;
    this.tls = security.tls();
    this.node = node;
    this.member = node.member();
    this.clients = new ClientServices(config, node, environment.world().loops().workers());
  }

  /// Starts a member. It elects a leader, or finds one, by itself.
  ///
  /// @throws IOException in etcd's words when it cannot: address in use, directory unusable, data that does not fit
  public static EtcdServer start(ServerConfig config, OnHalt onHalt) throws IOException {
    return start(config, onHalt, SharedResources.ofThisProcess(), NodeSettings.STALL_NANOS);
  }

  /// @param stallNanos how long a large answer waits for a client that does not read
  static EtcdServer start(ServerConfig config, OnHalt onHalt, SharedResources shared, long stallNanos)
      throws IOException {
    ProcessSetup setup =
        () -> {
          ProcessMemory.log(shared.budget().plan());
          if (config.backend().lockMemory()) {
            Linux.find().orElseThrow(() -> new IOException("--memory-mlock needs Linux and Java 25")).lockMemory();
          }
        };
    return start(config, MemberSettings.ofNode(config, stallNanos), shared.environment(), onHalt, setup);
  }

  /// Starts a member that uses only `environment`, and changes nothing else in the process. A failed start leaves no
  /// port bound.
  ///
  /// @param settings usually [MemberSettings#ofNode] of `config`
  /// @throws IllegalArgumentException if `config` asks for mlock, or for tracing or outside identities, which start
  ///     threads of their own
  public static EtcdServer start(
      ServerConfig config, NodeSettings settings, ServerEnvironment environment, OnHalt onHalt) throws IOException {
    if (config.backend().lockMemory()) {
      throw new IllegalArgumentException("memory-mlock locks the whole process; an embedded member cannot use it");
    }
    if (config.tracing().enabled()) {
      throw new IllegalArgumentException("enable-distributed-tracing is not available in an embedded member");
    }
    if (!config.auth().identityFile().isEmpty()) {
      throw new IllegalArgumentException("auth-identity-file is not available in an embedded member");
    }
    return start(config, settings, environment, onHalt, () -> {});
  }

  /// The steps of a start that concern the whole process.
  @FunctionalInterface
  private interface ProcessSetup {
    void run() throws IOException;
  }

  private static EtcdServer start(
      ServerConfig config, NodeSettings settings, ServerEnvironment environment, OnHalt onHalt, ProcessSetup setup)
      throws IOException {
    // logged first, because the following steps can take long
    Listeners listeners = new Listeners(config.listeners(), environment.connections(), environment.peers());
    try {
      prepareDirectory(config, environment.world().disk());
      setup.run();
      return start(config, settings, listeners, onHalt, environment);
    } catch (IOException | RuntimeException e) {
      listeners.end();
      throw e;
    }
  }

  private static void prepareDirectory(ServerConfig config, Disk disk) throws IOException {
    DataDirectory directory = DataDirectory.inspect(disk, config.dataDir());
    LOG.atInfo().addKeyValue("listen-peer-urls", GoUrl.texts(config.listeners().peer()))
        .log("configuring peer listeners");
    LOG.atInfo().addKeyValue("listen-client-urls", GoUrl.texts(config.listeners().client()))
        .log("configuring client listeners");
    StartReport.log(config, directory.initialized());
    directory.makeWritable();
    boolean autoTls = config.security().peer().auto() || config.security().client().auto();
    if (autoTls && !Files.isDirectory(config.dataDir())) {
      throw new IOException("auto TLS needs a data directory on disk for its certificates");
    }
  }

  private static EtcdServer start(
      ServerConfig config, NodeSettings settings, Listeners listeners, OnHalt onHalt, ServerEnvironment environment)
      throws IOException {
    MemberSecurity security = new MemberSecurity(config, environment);
    boolean alsoHttp = config.listeners().clientHttp().isEmpty();
    OperatorPort operatorPort = new OperatorPort(listeners.clients(), urls -> security.tls().clients(urls, alsoHttp));
    Node node = null;
    try {
      node = startNode(config, settings, listeners, security, operatorPort, onHalt, environment);
      EtcdServer server = new EtcdServer(config, listeners, security, node, operatorPort, environment);
      StartReport.logQuota(config.backend());
      server.describe();
      server.serveMetrics();
      return server;
    } catch (IOException | RuntimeException e) {
      if (node != null) {
        node.close();
      }
      security.end();
      throw e;
    }
  }

  /// Starts the node with its links to the other members. The peer port accepts connections while the node starts.
  private static Node startNode(
      ServerConfig config,
      NodeSettings settings,
      Listeners listeners,
      MemberSecurity security,
      OperatorPort operatorPort,
      OnHalt onHalt,
      ServerEnvironment environment)
      throws IOException {
    EtcdMetrics metrics = new EtcdMetrics();
    Reloadable.addTo(metrics.registry(), security.reloadables());
    MemberTls tls = security.tls();
    World world = environment.world();
    Dialling dialling = new Dialling(tls.dialling(), Dialling.localAddress(config));
    HttpLinks links =
        new HttpLinks(
            world,
            environment.budget(),
            environment.peers(),
            linkSettings(config, settings.member(), dialling),
            PeerHttpApi::new,
            metrics);
    PeerPort port = new PeerPort(links.handler());
    servePeers(config, listeners, tls, port, environment.budget().ofPeers());
    CallTracer tracer = config.tracing().enabled() ? Tracing.start(config.tracing()) : CallTracer.NONE;
    NodeEnvironment nodeEnvironment =
        new NodeEnvironment(
            world, environment.budget(), environment.hashing(), metrics, links, tracer, onHalt::halted,
            security.files(world.loops().workers(), environment.peers()), security.identities());
    Node node;
    HttpStartupLinks startupLinks = new HttpStartupLinks(port, new PeerClient(environment.peers().next(), dialling));
    if (settings.member().healing().autoJoin()) {
      // The start can take any time, so probes and scrapes are answered meanwhile.
      StartupPages pages = new StartupPages(metrics.registry(), world.loops().workers());
      listeners.metrics().serve(tls::http, ClientServices.httpOnly(config, environment.budget(), pages));
      Consumer<@Nullable CallHandler> onLeaderless =
          calls ->
              operatorPort.serve(
                  calls == null ? null : ClientServices.beforeReady(config, environment.budget(), calls, pages));
      Node.AutoJoin auto = new Node.AutoJoin(startupLinks, pages::show, pages::show, onLeaderless);
      node = Node.start(settings, nodeEnvironment, auto);
    } else {
      long timeoutNanos = settings.member().requestTimeoutNanos();
      ClusterEntry entry = new ClusterEntry(config, environment.peers().next(), dialling, timeoutNanos);
      node = Node.start(settings, nodeEnvironment, entry, startupLinks);
    }
    port.open(node.member().peers());
    return node;
  }

  private void describe() {
    ClientServices.addServerMetrics(config, node);
    LOG.atInfo()
        .addKeyValue("local-member-id", Long.toHexString(member.memberId()))
        .addKeyValue("initial-advertise-peer-urls", GoUrl.texts(config.listeners().advertisePeer()))
        .addKeyValue("listen-peer-urls", GoUrl.texts(config.listeners().peer()))
        .addKeyValue("advertise-client-urls", GoUrl.texts(config.listeners().advertiseClient()))
        .addKeyValue("listen-client-urls", GoUrl.texts(config.listeners().client()))
        .addKeyValue("listen-metrics-urls", GoUrl.texts(config.listeners().metrics()))
        .log("now serving peer/client/metrics");
  }

  private static void servePeers(
      ServerConfig config, Listeners listeners, MemberTls tls, PeerPort port, MemoryBudget memory) {
    HttpDeadlines deadlines =
        HttpDeadlines.ofPeers(config.raft().readTimeoutNanos(), config.raft().writeTimeoutNanos());
    HttpFront front = new HttpFront(new CleanPaths(port), memory, deadlines);
    listeners.peers().serve(urls -> port.watching(tls.peers(urls)), front::addTo);
    for (String address : listeners.peers().names()) {
      LOG.atInfo().addKeyValue("address", address).log("serving peer traffic");
    }
  }

  private static LinkSettings linkSettings(ServerConfig config, MemberConfig settings, Dialling dialling) {
    return new LinkSettings(
        settings.advertised().peer(),
        DIAL_NANOS + settings.raft().electionNanos(),
        config.raft().readTimeoutNanos(),
        config.raft().writeTimeoutNanos(),
        dialling);
  }

  private void serveMetrics() {
    listeners.metrics().serve(tls::http, clients::servePages);
    if (config.healing().autoJoin()) {
      listeners.metrics().connections().cutOpen(); // they lead to the StartupPages
    }
    for (GoUrl url : config.listeners().metrics()) {
      LOG.atInfo().addKeyValue("address", url.text()).log("serving metrics");
    }
  }

  /// Completes when the cluster knows this member and clients can be served; with the reason when the member halted
  /// first.
  public CompletableFuture<Void> whenReady() {
    return node.whenReady();
  }

  /// Completes when the cluster has removed this member for good; it is to be stopped then.
  public CompletableFuture<Void> whenRemoved() {
    return node.whenRemoved();
  }

  /// Starts to accept clients.
  ///
  /// @throws IOException if clients cannot be served
  public void serveClients() throws IOException {
    acceptClients();
  }

  /// [#serveClients] without the checked exception, which is declared for existing callers.
  public void acceptClients() {
    operatorPort.end();
    boolean split = !config.listeners().clientHttp().isEmpty();
    listeners.clients()
        .serve(urls -> tls.clients(urls, !split), split ? clients::serveGrpc : clients::serveGrpcAndHttp);
    listeners.clientHttp().serve(tls::http, clients::serveHttp);
    listeners.clients().log(split ? "grpc" : "grpc+http");
    listeners.clientHttp().log("http");
  }

  /// Where clients are served, in the order of `--listen-client-urls`.
  public List<InetSocketAddress> clientAddresses() {
    return listeners.clients().addresses();
  }

  /// The same as URLs. An address with both `http` and `https` has two.
  public List<URI> clientUrls() {
    return listeners.clients().urls();
  }

  public Node node() {
    return node;
  }

  /// The member, for programs that run the server in their own process.
  public Member member() {
    return member;
  }

  /// Refuses new work, finishes running work, and closes sockets and files. It waits for a slow disk even if the thread
  /// is interrupted, because an incomplete stop would leave the directory locked.
  public void stop() {
    stop(() -> {});
  }

  /// Like [#stop()].
  ///
  /// @param beforeClosing runs when the clients are gone and another member leads, after [#waitNanosMax] at the latest
  public void stop(Runnable beforeClosing) {
    boolean interrupted = Thread.interrupted();
    closingLine("closing etcd server");
    try {
      drainClients();
    } catch (InterruptedException e) {
      interrupted = true;
    } catch (RuntimeException e) {
      LOG.atWarn().setCause(e).log("closing was not clean");
    }
    listeners.clients().connections().cutAll();
    listeners.metrics().refuse();
    listeners.metrics().connections().cutAll();
    node.handOver();
    beforeClosing.run();
    node.closeWithoutTransfer();
    security.end();
    interrupted |= Thread.interrupted();
    stopPeers();
    closingLine("closed etcd server");
    if (interrupted) {
      Thread.currentThread().interrupt();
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

  /// How long a stop waits for clients and for other members.
  public long waitNanosMax() {
    return drainNanosMax() + lastCallsNanos() + member.config().handOverNanosMax();
  }

  /// How long a stop waits for the calls of clients: the request timeout, as in etcd. The calls of a member that was
  /// removed or killed cannot complete.
  private long drainNanosMax() {
    return node.isClosed() || whenRemoved().isDone() ? 0 : member.config().requestTimeoutNanos();
  }

  private long lastCallsNanos() {
    return Math.min(LAST_CALLS_NANOS, drainNanosMax());
  }

  /// The endless streams end last, so that clients can renew their leases for as long as this member may expire them.
  private void drainClients() throws InterruptedException {
    long deadline = System.nanoTime() + drainNanosMax();
    // The ports close first, so that a balancer chooses another member for the streams that end later.
    listeners.clients().refuse();
    listeners.clientHttp().refuse();
    // A call that waits for a lock or an election loses its place when it ends. So the member goes on serving its open
    // connections while there are such calls, as etcd does.
    await(member.turns()::isEmpty, deadline - System.nanoTime());
    Connections connections = listeners.clients().connections(); // with those of clientHttp
    connections.drain();
    BooleanSupplier noCallRuns = () -> node.calls().running().count() == 0;
    await(noCallRuns, Math.min(LAST_TURN_NANOS, deadline - System.nanoTime()));
    member.turns().stop();
    await(noCallRuns, Math.max(deadline - System.nanoTime(), lastCallsNanos()));
    node.calls().endStreams();
    connections.awaitClosed(LAST_SILENCE_NANOS, Math.max(deadline - System.nanoTime(), LAST_STATUS_NANOS));
  }

  /// Waits until `condition` holds, or until the time is over.
  private static void await(BooleanSupplier condition, long timeoutNanos) throws InterruptedException {
    long deadline = System.nanoTime() + timeoutNanos;
    while (!condition.getAsBoolean() && deadline - System.nanoTime() > 0) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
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
