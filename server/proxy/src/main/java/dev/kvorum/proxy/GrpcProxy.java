package dev.kvorum.proxy;

import dev.kvorum.api.etcdserverpb.Member;
import dev.kvorum.env.Processors;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.node.BuildInfo;
import dev.kvorum.node.MemoryMetrics;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.config.ProxyConfig;
import dev.kvorum.server.config.ProxyConfig.Resolver;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.config.ServerConfig.Limits;
import dev.kvorum.server.debug.DebugGuard;
import dev.kvorum.server.debug.DebugPages;
import dev.kvorum.server.front.Front;
import dev.kvorum.server.front.GrpcLimits;
import dev.kvorum.server.http.CleanPaths;
import dev.kvorum.server.http.HttpDeadlines;
import dev.kvorum.server.http.HttpFront;
import dev.kvorum.server.http.HttpHandler;
import dev.kvorum.server.metrics.ProcessMetrics;
import dev.kvorum.server.metrics.Reloadable;
import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.net.Listener;
import dev.kvorum.server.tls.Handshakes;
import dev.kvorum.server.tls.MemberTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Forwards gRPC calls to a cluster, optionally with its own certificate and a key prefix. It passes tokens on, and the
/// members authenticate the clients.
public final class GrpcProxy {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcProxy.class);

  /// Requests and responses in flight may take one of this many parts of the heap.
  private static final int MEMORY_PARTS = 4;

  private static final int HANDSHAKES_MAX = 1_000;

  private final ServerConfig config;
  private final Connections connections;
  private final Members members;
  private final Front front;
  private final HttpFront pages;
  private final HttpFront metricsPages;
  private final MemberTls tls;
  private Runnable unregister = () -> {};
  private final List<Listener> listeners = new ArrayList<>();

  /// @throws IOException when an address cannot be bound, a file is unusable, or no member is found
  public GrpcProxy(ProxyConfig proxy, EventLoops loops, Connections connections) throws IOException {
    this(proxy, loops, connections, new MemoryBudget(Runtime.getRuntime().maxMemory() / MEMORY_PARTS));
  }

  GrpcProxy(ProxyConfig proxy, EventLoops loops, Connections connections, MemoryBudget memory) throws IOException {
    this.config = proxy.port();
    this.connections = connections;
    this.tls = new MemberTls(config, new Handshakes(Processors.usable(), HANDSHAKES_MAX));
    this.members = new Members(endpoints(proxy, loops), proxy, loops);
    for (String flag : proxy.inertFlags()) {
      LOG.atWarn().addKeyValue("flag", flag).log("flag accepted; it has no effect here");
    }
    EtcdMetrics metrics = new EtcdMetrics();
    ProcessMetrics.addTo(metrics.registry());
    BuildInfo.addTo(metrics.registry());
    Reloadable.addTo(metrics.registry(), tls.reloadables());
    MemoryMetrics.addBudgetTo(metrics.registry(), memory);
    ForwardedCalls forwarded = new ForwardedCalls(members, proxy, metrics, memory, loops.next());
    advertise(proxy, forwarded, loops);
    this.front = new Front(forwarded::start, limits(), memory);
    ProxyPages shown = new ProxyPages(members, metrics.registry());
    HttpHandler debug = DebugPages.ofProxy(proxy.diagnosis().pprof());
    HttpHandler all = exchange -> (exchange.query().path().startsWith("/debug/") ? debug : shown).handle(exchange);
    this.pages = new HttpFront(new CleanPaths(all), memory, HttpDeadlines.OF_CLIENTS);
    HttpHandler guarded = new DebugGuard(GoUrl.texts(config.listeners().client()), all);
    this.metricsPages = new HttpFront(new CleanPaths(guarded), memory, HttpDeadlines.OF_CLIENTS);
    try {
      listen(config.listeners().client(), loops);
      listen(config.listeners().metrics(), loops);
    } catch (IOException e) {
      listeners.forEach(Listener::stop);
      throw e;
    }
  }

  private void advertise(ProxyConfig proxy, ForwardedCalls forwarded, EventLoops loops) {
    if (proxy.advertised().isEmpty()) {
      return;
    }
    Member self = AdvertisedAddress.self(proxy.advertised());
    Resolver resolver = proxy.resolver();
    if (resolver.prefix().isEmpty()) {
      forwarded.advertise(new AdvertisedAddress(told -> told.accept(List.of(self))));
      return;
    }
    String prefix = proxy.namespace() + resolver.prefix();
    Registration registration = new Registration(members, prefix, self, resolver.ttlSeconds(), loops.next());
    registration.begin();
    unregister = registration::end;
    forwarded.advertise(new AdvertisedAddress(registration::list));
  }

  private static List<String> endpoints(ProxyConfig proxy, EventLoops loops) throws IOException {
    if (proxy.domain().name().isEmpty()) {
      return proxy.cluster().endpoints();
    }
    String scheme = proxy.domain().isTrusted() ? "" : "https://"; // discovered members have presented a certificate
    return DiscoveredMembers.find(proxy.domain(), loops).stream().map(member -> scheme + member).toList();
  }

  private GrpcLimits limits() {
    Limits limits = config.limits();
    return new GrpcLimits(
        Integer.MAX_VALUE / 4,
        limits.maxConcurrentStreams(),
        limits.keepaliveMinTimeNanos(),
        limits.keepaliveIntervalNanos(),
        limits.keepaliveTimeoutNanos());
  }

  private void listen(List<GoUrl> urls, EventLoops loops) throws IOException {
    for (GoUrl url : urls) {
      InetSocketAddress address = new InetSocketAddress(url.host(), Integer.parseInt(url.port()));
      listeners.add(Listener.bind(address, loops, connections));
    }
  }

  /// Where clients are served.
  public InetSocketAddress address() {
    return listeners.getFirst().address();
  }

  /// Begins to accept connections.
  public void start() throws IOException {
    List<GoUrl> clients = config.listeners().client();
    listeners.getFirst().serve(tls.clients(clients, true), line -> front.serveGrpcAndHttp(line, pages));
    for (int i = clients.size(); i < listeners.size(); i++) {
      listeners.get(i).serve(tls.http(config.listeners().metrics()), line -> front.serveMonitoring(line, metricsPages));
    }
    String address = clients.getFirst().address();
    LOG.atInfo().addKeyValue("address", address).log("listening for gRPC proxy client requests");
    LOG.atInfo().addKeyValue("address", address).log("started gRPC proxy");
  }

  /// Releases the addresses and closes all connections.
  public void stop() {
    listeners.forEach(Listener::refuse);
    connections.drain();
    unregister.run();
    connections.cutAll();
    members.close();
    listeners.forEach(Listener::stop);
  }
}
