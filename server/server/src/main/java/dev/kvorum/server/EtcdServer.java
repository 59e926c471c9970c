package dev.kvorum.server;

import dev.kvorum.env.Posix;
import dev.kvorum.env.World;
import dev.kvorum.member.Member;
import dev.kvorum.member.bootstrap.FirstStart;
import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.node.DataDirectory;
import dev.kvorum.node.Node;
import dev.kvorum.node.NodeEnvironment;
import dev.kvorum.node.NodeSettings;
import dev.kvorum.node.call.CallTracer;
import dev.kvorum.node.call.RpcDispatcher;
import dev.kvorum.node.metrics.MetricsPage;
import dev.kvorum.server.cluster.ClusterEntry;
import dev.kvorum.server.cluster.PeerHttpApi;
import dev.kvorum.server.cluster.PeerPort;
import dev.kvorum.server.config.FeatureGates.Gate;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.config.ServerConfig.Limits;
import dev.kvorum.server.debug.DebugPages;
import dev.kvorum.server.front.Front;
import dev.kvorum.server.front.GrpcLimits;
import dev.kvorum.server.gateway.Gateway;
import dev.kvorum.server.http.CleanPaths;
import dev.kvorum.server.http.Cors;
import dev.kvorum.server.http.HostWhitelist;
import dev.kvorum.server.http.HttpDeadlines;
import dev.kvorum.server.http.HttpFront;
import dev.kvorum.server.http.HttpHandler;
import dev.kvorum.server.http.HttpRoutes;
import dev.kvorum.server.metrics.ProcessMetrics;
import dev.kvorum.server.peer.Dialling;
import dev.kvorum.server.peer.HttpLinks;
import dev.kvorum.server.peer.LinkSettings;
import dev.kvorum.server.tls.MemberTls;
import dev.kvorum.server.tracing.Tracing;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One running member: a [Node] and its sockets.
///
/// [#start] puts it together in the order operators know from the log: directories, sockets, the member. Once the
/// cluster knows the member ([#whenReady]), [#serveClients] opens the doors. [#stop] goes the other way, from any of
/// these states.
public final class EtcdServer {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdServer.class);
  private static final long CONNECTIONS_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /// How long another member may take to accept a connection, besides the time of an election.
  private static final long DIAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ServerConfig config;
  private final Listeners listeners;
  private final MemberTls tls;
  private final Node node;
  private final Member member;
  private final HttpFront http;
  private final HttpFront clientHttp;
  private final Front front;

  /// Hears that a running server cannot go on. Called once, on a loop of the member.
  @FunctionalInterface
  public interface OnHalt {
    void halted(String what, Throwable cause);
  }

  EtcdServer(ServerConfig config, Listeners listeners, MemberTls tls, Node node, SharedResources shared) {
    this.config = config;
    this.listeners = listeners;
    this.tls = tls;
    this.node = node;
    this.member = node.member();
    HttpRoutes pages =
        new HttpRoutes(
            member, () -> new HttpRoutes.MetricsText(MetricsPage.CONTENT_TYPE, node.metricsPage()),
            shared.loops().workers(), node.metrics(), DebugPages.ofMember(member, config.monitoring().pprof()));
    this.http = httpFront(pages);
    this.clientHttp = config.listeners().grpcGateway() ? httpFront(gateway(node.calls(), pages)) : http;
    this.front = new Front(node.calls()::start, grpcLimits(), member.memory());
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
    DataDirectory directory = DataDirectory.inspect(shared.disk(), config.dataDir());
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
    NodeSettings settings = MemberSettings.ofNode(config, stallNanos);
    MemberTls tls = new MemberTls(config, shared.handshakes());
    long timeoutNanos = settings.member().requestTimeoutNanos();
    Node node =
        startNode(
            config, settings, listeners, tls, onHalt, shared,
            dialling -> new ClusterEntry(config, shared.peers().next(), dialling, timeoutNanos));
    try {
      EtcdServer server = new EtcdServer(config, listeners, tls, node, shared);
      StartReport.logQuota(config.backend());
      server.describe();
      server.serveMetrics();
      return server;
    } catch (RuntimeException e) {
      node.close();
      throw e;
    }
  }

  /// Starts the node with its links to the other members. The peer port accepts connections while the node starts.
  static Node startNode(
      ServerConfig config,
      NodeSettings settings,
      Listeners listeners,
      MemberTls tls,
      OnHalt onHalt,
      SharedResources shared,
      Function<Dialling, FirstStart> firstStart)
      throws IOException {
    EtcdMetrics metrics = new EtcdMetrics();
    World world = shared.world();
    Dialling dialling = new Dialling(tls.dialling(), Dialling.localAddress(config));
    HttpLinks links =
        new HttpLinks(
            world,
            shared.budget(),
            shared.peers(),
            linkSettings(config, settings.member(), dialling),
            PeerHttpApi::new,
            metrics);
    PeerPort port = new PeerPort(links.handler());
    servePeers(config, listeners, tls, port, shared.budget());
    CallTracer tracer = config.tracing().enabled() ? Tracing.start(config.tracing()) : CallTracer.NONE;
    NodeEnvironment environment =
        new NodeEnvironment(world, shared.budget(), shared.hashing(), metrics, links, tracer, onHalt::halted);
    Node node = Node.start(settings, environment, firstStart.apply(dialling));
    port.open(node.member().peers());
    return node;
  }

  private void describe() {
    EtcdMetrics metrics = node.metrics();
    for (Gate gate : Gate.values()) {
      metrics.featureEnabled.labels(gate.name(), gate.stage()).set(config.gates().isOn(gate));
    }
    ProcessMetrics.addTo(metrics.registry());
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
    listeners.peers().serve(tls::peers, new HttpFront(new CleanPaths(port), memory, deadlines)::addTo);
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

  private HttpFront httpFront(HttpHandler pages) {
    HttpHandler guarded =
        new HostWhitelist(config.security().hostWhitelist(), new Cors(config.security().cors(), new CleanPaths(pages)));
    return new HttpFront(guarded, member.memory(), HttpDeadlines.OF_CLIENTS);
  }

  private HttpHandler gateway(RpcDispatcher calls, HttpHandler others) {
    return new Gateway(calls, () -> !member.admission().isOpen(), others);
  }

  private void serveMetrics() {
    listeners.metrics().serve(tls::http, pipeline -> front.serveHttp(pipeline, http));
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

  /// Opens the doors to clients.
  ///
  /// @throws IOException if clients cannot be served
  public void serveClients() throws IOException {
    boolean split = !config.listeners().clientHttp().isEmpty();
    listeners.clients()
        .serve(
            urls -> tls.clients(urls, !split),
            split ? front::serveGrpc : pipeline -> front.serveGrpcAndHttp(pipeline, clientHttp));
    listeners.clientHttp().serve(tls::http, pipeline -> front.serveHttp(pipeline, clientHttp));
    listeners.clients().log(split ? "grpc" : "grpc+http");
    listeners.clientHttp().log("http");
  }

  private GrpcLimits grpcLimits() {
    Limits limits = config.limits();
    return new GrpcLimits(
        node.calls().requestBytesMax(),
        limits.maxConcurrentStreams(),
        limits.keepaliveMinTimeNanos(),
        limits.keepaliveIntervalNanos(),
        limits.keepaliveTimeoutNanos());
  }

  /// Where clients are served, in the order of `--listen-client-urls`.
  public List<InetSocketAddress> clientAddresses() {
    return listeners.clients().addresses();
  }

  public Node node() {
    return node;
  }

  ServerConfig config() {
    return config;
  }

  MemberTls tls() {
    return tls;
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
    } catch (InterruptedException e) {
      interrupted = true;
    } catch (RuntimeException e) {
      LOG.atWarn().setCause(e).log("closing was not clean");
    }
    node.close();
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

  /// Requests that are being answered have a moment still.
  private void endConnections() throws InterruptedException {
    listeners.clients().refuse();
    listeners.clientHttp().refuse();
    listeners.metrics().refuse();
    front.stop();
    node.calls().endStreams();
    front.awaitClosed(CONNECTIONS_GRACE_NANOS);
    listeners.clients().connections().cutAll();
    listeners.metrics().connections().cutAll();
    front.awaitClosed(CONNECTIONS_GRACE_NANOS);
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
