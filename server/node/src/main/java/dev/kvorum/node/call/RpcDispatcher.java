package dev.kvorum.node.call;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.env.Clock;
import dev.kvorum.inspect.InspectionServices;
import dev.kvorum.inspect.activity.ActivityRecorder;
import dev.kvorum.member.Member;
import dev.kvorum.member.RpcTable;
import dev.kvorum.member.metrics.MetricsRegistry;
import dev.kvorum.member.read.AnswerMemory;
import dev.kvorum.member.request.ClientId;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.RequestMemory;
import dev.kvorum.member.rpc.Rpc;
import dev.kvorum.node.call.RpcMethod.Type;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Passes each call to its method in the member's [RpcTable], or to the health service. Thread-safe.
public final class RpcDispatcher implements CallHandler {
  /// What etcd allows a request message beyond `--max-request-bytes`.
  public static final int REQUEST_OVERHEAD_BYTES = 512 * 1024;

  private static final String LOGIN = "etcdserverpb.Auth/Authenticate";

  /// etcd's metrics list the methods of all other services before their first call.
  private static final Set<String> LISTED_ON_FIRST_CALL = Set.of("v3lockpb.Lock", "v3electionpb.Election");

  private static final CallListener REJECTED =
      new CallListener() {
        @Override
        public void onMessage(byte[] message) {}

        @Override
        public void onHalfClose() {}

        @Override
        public void onReady() {}

        @Override
        public void onClosed() {}
      };

  private final Map<String, Route> routes = new HashMap<>();
  private final CallServices services;
  private final MemoryBudget memory;
  private final AnswerMemory answers;
  private final OutageHandler outages;
  private final CallHandler clusterCommands;

  /// @param maxRequestBytes `--max-request-bytes`
  /// @param slowNanos unary calls that take longer are logged
  /// @param stallNanos how long a large response waits for a client that does not read
  public record Limits(int maxRequestBytes, long slowNanos, long stallNanos, SendAway sendAway) {}

  private record Route(RpcMethod method, Function<Call, ServedCall<?>> newCall) {}

  public RpcDispatcher(
      Member member, Limits limits, RpcMetrics metrics, MetricsRegistry registry, CallTracer tracer, Clock clock,
      CallHandler clusterCommands) {
    this.clusterCommands = clusterCommands;
    ActivityRecorder recorder = Objects.requireNonNull(member.extension(InspectionServices.class)).recorder();
    this.services =
        new CallServices(
            member::expectsLeader, member::isPlainLearner, member.admission(), metrics, tracer,
            new OpenStreams(limits.sendAway()), new RunningCalls(),
            new RequestStats(clock, limits.slowNanos(), recorder),
            new RequestMemory(member.fairness(), member.config().requestTimeoutNanos()),
            limits.maxRequestBytes() + REQUEST_OVERHEAD_BYTES, limits.stallNanos());
    this.memory = member.memory();
    this.answers = member.kv().answers();
    HealthService health = new HealthService();
    this.outages = new OutageHandler(member::serving, health, services.streams(), registry);
    RpcTable.of(member).forEach(this::add);
    addUnary(HealthService.NAME + "/Check", HealthService::parse, health::check);
    addUnary(HealthService.NAME + "/List", HealthService::parse, health::list);
    addServerStream(HealthService.NAME + "/Watch", HealthService::parse, health::watch);
  }

  private <Q> void add(Rpc<Q> rpc) {
    switch (rpc) {
      case Rpc.Unary<Q> renewal when renewal.repeats() -> {
        Endpoint<Q> endpoint = endpoint(rpc.name(), Type.BIDI_STREAM, rpc.parse());
        route(endpoint, call -> new KeepAliveCall<>(call, endpoint, renewal::call, memory));
      }
      case Rpc.Unary<Q> login when login.name().equals(LOGIN) -> {
        Endpoint<Q> endpoint = endpoint(LOGIN, Type.UNARY, rpc.parse());
        route(endpoint, call -> new UnaryCall<>(call, endpoint, outages.forLogins(call, login::call)));
      }
      case Rpc.Unary<Q> unary -> addUnary(rpc.name(), rpc.parse(), unary::call);
      case Rpc.Stream<Q> stream -> addServerStream(rpc.name(), rpc.parse(), stream::call);
      case Rpc.Watch watch -> {
        Endpoint<WatchRequest> endpoint = endpoint(watch.name(), Type.BIDI_STREAM, watch.parse());
        route(endpoint, call -> new WatchCall(call, endpoint, watch, memory(), answers));
      }
    }
  }

  private <Q> void addUnary(String name, Rpc.Parse<Q> parser, Rpc.Handler<Q> handler) {
    Endpoint<Q> endpoint = endpoint(name, Type.UNARY, parser);
    route(endpoint, call -> new UnaryCall<>(call, endpoint, handler));
  }

  private <Q> void addServerStream(String name, Rpc.Parse<Q> parser, Rpc.StreamHandler<Q> handler) {
    Endpoint<Q> endpoint = endpoint(name, Type.SERVER_STREAM, parser);
    route(endpoint, call -> new ServerStreamCall<>(call, endpoint, handler));
  }

  private <Q> Endpoint<Q> endpoint(String name, Type type, Rpc.Parse<Q> parser) {
    return new Endpoint<>(new RpcMethod(name, type), parser, services);
  }

  private void route(Endpoint<?> endpoint, Function<Call, ServedCall<?>> newCall) {
    RpcMethod method = endpoint.method();
    routes.put(method.fullName(), new Route(method, newCall));
    if (!LISTED_ON_FIRST_CALL.contains(method.service()) && !method.isInspection()) {
      services.metrics().list(method);
    }
  }

  /// An unknown method is neither counted nor traced, because a client can send any name.
  @Override
  public CallListener start(Call call) {
    Route route = routes.get(call.method());
    if (route != null) {
      return route.newCall().apply(call).start();
    } else if (call.method().equals(ClusterCommandCalls.METHOD)) {
      return clusterCommands.start(call);
    }
    EtcdException unknown = unknown(call.method());
    call.close(unknown.code(), unknown.text());
    return REJECTED;
  }

  /// @param received one character for each byte of the request's path, which is UTF-8
  private EtcdException unknown(String received) {
    String fullName = new String(received.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    int slash = fullName.lastIndexOf('/');
    String service = slash < 0 ? fullName : fullName.substring(0, slash);
    return routes.values().stream().anyMatch(route -> route.method().service().equals(service))
        ? EtcdException.unknownMethod(service, fullName.substring(slash + 1))
        : EtcdException.unknownService(service);
  }

  /// The method of that full name, or null if it is not served.
  public @Nullable RpcMethod method(String fullName) {
    Route route = routes.get(fullName);
    return route == null ? null : route.method();
  }

  /// The size of the largest request message.
  public int requestBytesMax() {
    return services.requestBytesMax();
  }

  /// The budget in which transports open each call's [CallAccount].
  public MemoryBudget memory() {
    return memory;
  }

  /// Lets the only request of a call wait for memory, if the transport reads it before [#start].
  public void letWait(Call call, RpcMethod method) {
    ClientId client = ClientId.of(Login.NOBODY, call.certificateName(), call.remoteAddress());
    if (!method.isLongLived()) {
      call.account().mayWaitIn(services.requests(), method.memoryClient(client));
    }
  }

  public RunningCalls running() {
    return services.running();
  }

  /// Ends the streams of clients that require a leader. Call it when there has been none for three election timeouts.
  public void leaderLost() {
    services.streams().leaderLost();
  }

  /// Follows [Member#serving]. Call it after each change.
  public void servingChanged() {
    outages.update();
  }

  /// Ends all present and later streams with `Unavailable`, which sends their clients to another member.
  public void endStreams() {
    services.streams().endAll(EtcdException.of(EtcdError.STOPPED));
  }
}
