package dev.kvorum.proxy;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.AuthGrpc;
import dev.kvorum.api.etcdserverpb.ClusterGrpc;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.LeaseGrpc;
import dev.kvorum.api.etcdserverpb.MaintenanceGrpc;
import dev.kvorum.api.etcdserverpb.WatchGrpc;
import dev.kvorum.node.call.CallObserver;
import dev.kvorum.node.call.RpcMethod;
import dev.kvorum.node.call.RpcMetrics;
import dev.kvorum.server.front.GrpcCall;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the proxy's calls, and optionally logs their outcomes. It never logs their content, which may include
/// passwords.
record CountedCalls(RpcMetrics counts, boolean logs) {
  private static final Logger LOG = LoggerFactory.getLogger(CountedCalls.class);

  /// Only known methods are counted, because a client can send any name.
  private static final Map<String, RpcMethod> COUNTED =
      Stream.of(
              KVGrpc.getServiceDescriptor(), WatchGrpc.getServiceDescriptor(), LeaseGrpc.getServiceDescriptor(),
              ClusterGrpc.getServiceDescriptor(), AuthGrpc.getServiceDescriptor(),
              MaintenanceGrpc.getServiceDescriptor())
          .flatMap(service -> service.getMethods().stream())
          .collect(Collectors.toMap(MethodDescriptor::getFullMethodName, CountedCalls::methodOf));

  private static RpcMethod methodOf(MethodDescriptor<?, ?> method) {
    RpcMethod.Type type =
        switch (method.getType()) {
          case UNARY -> RpcMethod.Type.UNARY;
          case SERVER_STREAMING -> RpcMethod.Type.SERVER_STREAM;
          default -> RpcMethod.Type.BIDI_STREAM;
        };
    return new RpcMethod(method.getFullMethodName(), type);
  }

  /// The observer must be told of the end once.
  CallObserver observe(GrpcCall call) {
    RpcMethod method = COUNTED.get(call.method());
    CallObserver counter = method == null ? CallObserver.NONE : counts.started(method, call.clientApiVersion());
    return logs ? new Logged(call.method(), counter, System.nanoTime()) : counter;
  }

  private record Logged(String method, CallObserver counter, long begunNanos) implements CallObserver {
    @Override
    public void received(int bytes) {
      counter.received(bytes);
    }

    @Override
    public void sent(int bytes) {
      counter.sent(bytes);
    }

    @Override
    public void ended(GrpcCode code) {
      counter.ended(code);
      LOG.atInfo()
          .addKeyValue("grpc.service", MethodDescriptor.extractFullServiceName(method))
          .addKeyValue("grpc.method", MethodDescriptor.extractBareMethodName(method))
          .addKeyValue("grpc.code", code.name())
          .addKeyValue("took", Duration.ofNanos(System.nanoTime() - begunNanos))
          .log("finished call");
    }
  }
}
