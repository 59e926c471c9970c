package dev.kvorum.server.grpc;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.Member;
import dev.kvorum.member.RpcTable;
import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.member.rpc.Rpc;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Every method of the client port, on one page: what is served, and how the rest is refused.
public final class GrpcFront extends HandlerRegistry {
  /// Room for a request's framing above `--max-request-bytes`, as in etcd.
  public static final int REQUEST_OVERHEAD_BYTES = 512 * 1024;

  private final Map<String, ServerMethodDefinition<byte[], ?>> methods = new HashMap<>();
  private final Set<String> services = new TreeSet<>();
  private final Gate gate;
  private final MemoryBudget memory;
  private final int requestBytesMax;

  /// @param slowNanos calls that take longer are logged
  /// @param stallNanos how long a large answer waits for a client that does not read
  public GrpcFront(
      Member member, int maxRequestBytes, RpcObserver observer, CallTracer tracer, long slowNanos, long stallNanos) {
    this.gate =
        new Gate(
            member::expectsLeader, member::isLearner, observer, tracer, new OpenStreams(), new RequestStats(slowNanos),
            stallNanos);
    this.memory = member.memory();
    this.requestBytesMax = maxRequestBytes + REQUEST_OVERHEAD_BYTES;
    RpcTable.of(member).forEach(this::serve);
    serveHealth();
  }

  private <Q> void serve(Rpc<Q> rpc) {
    switch (rpc) {
      case Rpc.Unary<Q> one when one.repeats() ->
          add(
              RpcMethod.of(one.name(), MethodType.BIDI_STREAMING),
              new KeepAliveEndpoint<>(parser(one), gate, one::call));
      case Rpc.Unary<Q> one -> add(RpcMethod.unary(one.name()), new UnaryHandler<>(parser(one), gate, one::call));
      case Rpc.Stream<Q> many ->
          add(
              RpcMethod.of(many.name(), MethodType.SERVER_STREAMING),
              new ServerStreamHandler<>(parser(many), gate, many::call));
      case Rpc.Watch watch ->
          add(RpcMethod.of(watch.name(), MethodType.BIDI_STREAMING), new WatchEndpoint(parser(watch), gate, watch));
    }
  }

  private <Q> RequestParser<Q> parser(Rpc<Q> rpc) {
    return new RequestParser<>(rpc.parse(), requestBytesMax);
  }

  /// How this process does is everybody's to ask, and no part of etcd's API.
  private void serveHealth() {
    add(
        RpcMethod.unary(HealthGrpc.getCheckMethod().getFullMethodName()),
        new UnaryHandler<>(
            new RequestParser<>(HealthCheckRequest::parseFrom, requestBytesMax), gate, HealthEndpoint::check));
    MethodDescriptor<byte[], Object> list = RpcMethod.unary(HealthGrpc.SERVICE_NAME + "/List");
    gate.observer().announced(list);
    add(
        list,
        new UnaryHandler<>(
            new RequestParser<>(HealthCheckRequest::parseFrom, requestBytesMax), gate, HealthEndpoint::list));
    add(
        RpcMethod.of(HealthGrpc.getWatchMethod()),
        new ServerStreamHandler<>(
            new RequestParser<>(HealthCheckRequest::parseFrom, requestBytesMax), gate, HealthEndpoint::watch));
  }

  private <R> void add(MethodDescriptor<byte[], R> method, ServerCallHandler<byte[], R> handler) {
    services.add(String.valueOf(method.getServiceName()));
    methods.put(method.getFullMethodName(), ServerMethodDefinition.create(method, handler));
  }

  /// A call that comes over `way` instead of gRPC.
  ///
  /// @param method one that is served
  /// @param metadata what its client says, under gRPC's names, beside the request
  public BridgedCall<?> bridge(String method, Function<String, @Nullable String> metadata, BridgedCall.Way way) {
    return bridge(Objects.requireNonNull(methods.get(method), method), CallContext.metadata(metadata), way);
  }

  private <A> BridgedCall<A> bridge(ServerMethodDefinition<byte[], A> method, Metadata headers, BridgedCall.Way way) {
    return new BridgedCall<>(method, headers, memory, way);
  }

  /// The largest request.
  public int requestBytesMax() {
    return requestBytesMax;
  }

  /// What calls are booked in.
  MemoryBudget memory() {
    return memory;
  }

  private ServerCallHandler<byte[], Encoded> refusing(EtcdException why) {
    return (call, headers) -> {
      RpcObserver.CallObserver observer = gate.started(call, headers);
      call.close(Statuses.of(why), new Metadata());
      observer.ended(why.code().number());
      return new ServerCall.Listener<>() {};
    };
  }

  /// Ends the streams of clients that want a leader: this member has known none for three election timeouts.
  public void leaderLost() {
    gate.streams().leaderLost();
  }

  /// Ends every stream with `Unavailable`, which sends clients to another member or back here later.
  void endStreams() {
    gate.streams().endAll();
  }

  /// Unknown names are refused in Go's words, and so is who does not say whom he asks.
  @Override
  public ServerMethodDefinition<?, ?> lookupMethod(String fullName, @Nullable String authority) {
    if (authority == null) {
      return unknown(fullName, EtcdException.of(GrpcCode.INTERNAL, "no host or :authority header present"));
    }
    ServerMethodDefinition<?, ?> known = methods.get(fullName);
    if (known != null) {
      return known;
    }
    int slash = fullName.lastIndexOf('/');
    String service = slash < 0 ? fullName : fullName.substring(0, slash);
    String method = fullName.substring(slash + 1);
    EtcdException why =
        services.contains(service)
            ? EtcdException.unknownMethod(service, method)
            : EtcdException.unknownService(service);
    return unknown(fullName, why);
  }

  private ServerMethodDefinition<?, ?> unknown(String fullName, EtcdException why) {
    return ServerMethodDefinition.create(
        RpcMethod.of(fullName, MethodDescriptor.MethodType.UNKNOWN), refusing(why));
  }
}
