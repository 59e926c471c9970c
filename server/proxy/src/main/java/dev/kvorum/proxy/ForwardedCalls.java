package dev.kvorum.proxy;

import dev.kvorum.env.RealWorld;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.request.ClientId;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.RequestMemory;
import dev.kvorum.node.call.CallListener;
import dev.kvorum.node.call.RpcMetrics;
import dev.kvorum.server.config.ProxyConfig;
import dev.kvorum.server.front.GrpcCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.netty.util.concurrent.EventExecutor;
import java.util.HashMap;
import java.util.Map;

/// Routes every method, including unknown ones, which the members may serve. The proxy handles only a few itself.
final class ForwardedCalls {
  private final Members members;
  private final RequestMemory requests;
  private final Map<String, Rewriting> rewritten;
  private final boolean ordersReads;
  private final CountedCalls counted;
  private final boolean hasNamespace;
  private final Map<String, ServerCallHandler<byte[], byte[]>> own = new HashMap<>();

  /// @param home the loop that owns the shared watches and leases
  ForwardedCalls(Members members, ProxyConfig config, EtcdMetrics metrics, MemoryBudget memory, EventExecutor home) {
    this.members = members;
    this.requests = new RequestMemory(new Fairness(true, RealWorld.CLOCK, memory), Long.MAX_VALUE);
    this.hasNamespace = !config.namespace().isEmpty();
    this.rewritten = config.namespace().isEmpty() ? Map.of() : new Namespace(config.namespace()).methods();
    this.ordersReads = config.ordersReads();
    this.counted = new CountedCalls(new RpcMetrics(metrics, false, System::nanoTime), config.diagnosis().logsCalls());
    own.put(JoinedWatches.METHOD, new JoinedWatches(members, rewriting(JoinedWatches.METHOD), metrics, home));
    own.put(SharedLeases.METHOD, new SharedLeases(members, memory, home));
  }

  /// Lets `proxies` answer MemberList.
  void advertise(AdvertisedAddress proxies) {
    own.put(AdvertisedAddress.METHOD, proxies);
  }

  private Rewriting rewriting(String method) {
    return rewritten.getOrDefault(method, Rewriting.NONE)
        .inside(ordersReads ? OrderedReads.forCall(method) : Rewriting.NONE);
  }

  CallListener start(GrpcCall call) {
    if (call.method().startsWith("etcdserverpb.KV/")) { // other calls can stay open for as long as their client wants
      call.account().mayWaitIn(requests, ClientId.of(Login.NOBODY, call.certificateName(), call.remoteAddress()));
    }
    ServerCallHandler<byte[], byte[]> handler =
        hasNamespace && call.method().startsWith("inspectpb.")
            ? ForwardedCalls::refuseInspection
            : own.getOrDefault(call.method(), new Forwarding(members, rewriting(call.method())));
    return ServerCallAdapter.start(call, (client, headers) -> counted.interceptCall(client, headers, handler));
  }

  /// The responses would show keys outside the namespace.
  private static ServerCall.Listener<byte[]> refuseInspection(ServerCall<byte[], byte[]> client, Metadata headers) {
    client.close(
        Status.UNIMPLEMENTED.withDescription("a proxy with --namespace does not forward inspection calls"),
        new Metadata());
    return new ServerCall.Listener<>() {};
  }

  /// A descriptor that works for any kind of method.
  static MethodDescriptor<byte[], byte[]> method(String fullName) {
    return MethodDescriptor.<byte[], byte[]>newBuilder()
        .setFullMethodName(fullName)
        .setType(MethodType.UNKNOWN)
        .setRequestMarshaller(RawMessage.INSTANCE)
        .setResponseMarshaller(RawMessage.INSTANCE)
        .build();
  }
}
