package dev.kvorum.server;

import dev.kvorum.env.Invariant;
import dev.kvorum.member.Member;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.node.Node;
import dev.kvorum.node.call.CallHandler;
import dev.kvorum.node.call.CallListener;
import dev.kvorum.node.call.RpcDispatcher;
import dev.kvorum.node.metrics.MetricsPage;
import dev.kvorum.server.config.FeatureGates.Gate;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.config.ServerConfig.Limits;
import dev.kvorum.server.console.ConsolePages;
import dev.kvorum.server.console.OriginCheck;
import dev.kvorum.server.debug.DebugGuard;
import dev.kvorum.server.debug.DebugPages;
import dev.kvorum.server.front.Front;
import dev.kvorum.server.front.GrpcCall;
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
import dev.kvorum.server.net.SpillFile;
import io.netty.channel.ChannelPipeline;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/// What a node offers to clients on a connection: gRPC, the JSON gateway, and pages such as `/health` and `/metrics`.
///
/// The `serve` methods are called on the event loop of a new connection.
public final class ClientServices {
  private final Front front;
  private final HttpFront pages;
  private final HttpFront pagesAndGateway;

  /// @param workers the threads that render `/metrics`
  public ClientServices(ServerConfig config, Node node, Executor workers) {
    Member member = node.member();
    HttpRoutes routes =
        new HttpRoutes(
            member, () -> new HttpRoutes.MetricsText(MetricsPage.CONTENT_TYPE, node.metricsPage()), workers,
            node.metrics(), DebugPages.ofMember(member, config.monitoring().pprof()));
    List<String> clientUrls = config.listeners().clientHttp().isEmpty()
        ? GoUrl.texts(config.listeners().advertiseClient())
        : GoUrl.texts(config.listeners().clientHttp());
    this.pages = httpFront(config, member.memory(), new DebugGuard(clientUrls, routes));
    Gateway gateway = new Gateway(node.calls(), () -> !member.admission().isOpen(), routes);
    HttpHandler api = config.listeners().grpcGateway() ? gateway : routes;
    HttpHandler all = config.monitoring().console() ? new ConsolePages(gateway, workers, api) : api;
    this.pagesAndGateway = httpFront(config, member.memory(), all);
    GrpcLimits limits = grpcLimits(config.limits(), node.calls().requestBytesMax());
    this.front = new Front(node.calls()::start, limits, member.memory(), spillFile(member));
  }

  /// The data directory is the default, because it is writable, is rarely in memory, and is where the operator expects
  /// the clients' data. An embedded member may have none.
  private static SpillFile spillFile(Member member) {
    Path directory = member.config().dataDir();
    boolean isDefault = System.getenv().getOrDefault("TMPDIR", "").isEmpty() && Files.isDirectory(directory);
    return new SpillFile(
        isDefault ? directory : SpillFile.temporaryDirectory(), member.memory(),
        member.config().raft().electionNanos());
  }

  /// Serves `pages` while there is no node.
  static Consumer<ChannelPipeline> httpOnly(ServerConfig config, MemoryBudget memory, HttpHandler pages) {
    Function<GrpcCall, CallListener> noCalls =
        call -> {
          throw Invariant.unreachable("gRPC on a port for HTTP");
        };
    Front front = new Front(noCalls, grpcLimits(config.limits(), 0), memory);
    HttpFront http = httpFront(config, memory, pages);
    return pipeline -> front.serveMonitoring(pipeline, http);
  }

  /// Serves `calls` and `pages` while the node is not ready.
  static Consumer<ChannelPipeline> beforeReady(
      ServerConfig config, MemoryBudget memory, CallHandler calls, HttpHandler pages) {
    Front front = new Front(calls::start, grpcLimits(config.limits(), RpcDispatcher.REQUEST_OVERHEAD_BYTES), memory);
    HttpFront http = httpFront(config, memory, pages);
    return pipeline -> front.serveGrpcAndHttp(pipeline, http);
  }

  /// Adds the metrics of the feature gates and of the process to those of `node`. A second call changes nothing.
  public static void addServerMetrics(ServerConfig config, Node node) {
    EtcdMetrics metrics = node.metrics();
    for (Gate gate : Gate.values()) {
      metrics.featureEnabled.labels(gate.name(), gate.stage()).set(config.gates().isOn(gate));
    }
    ProcessMetrics.addTo(metrics.registry());
  }

  private static HttpFront httpFront(ServerConfig config, MemoryBudget memory, HttpHandler pages) {
    HttpHandler clean = new CleanPaths(pages);
    HttpHandler byOrigin =
        config.monitoring().console() ? new OriginCheck(config, clean) : new Cors(config.security().cors(), clean);
    HttpHandler guarded = new HostWhitelist(config.security().hostWhitelist(), byOrigin);
    return new HttpFront(guarded, memory, HttpDeadlines.OF_CLIENTS);
  }

  private static GrpcLimits grpcLimits(Limits limits, int requestBytesMax) {
    return new GrpcLimits(
        requestBytesMax,
        limits.maxConcurrentStreams(),
        limits.keepaliveMinTimeNanos(),
        limits.keepaliveIntervalNanos(),
        limits.keepaliveTimeoutNanos());
  }

  public void serveGrpcAndHttp(ChannelPipeline pipeline) {
    front.serveGrpcAndHttp(pipeline, pagesAndGateway);
  }

  void serveGrpc(ChannelPipeline pipeline) {
    front.serveGrpc(pipeline);
  }

  void serveHttp(ChannelPipeline pipeline) {
    front.serveHttp(pipeline, pagesAndGateway);
  }

  /// Serves the pages without the gateway, as a metrics listener does.
  void servePages(ChannelPipeline pipeline) {
    front.serveMonitoring(pipeline, pages);
  }
}
