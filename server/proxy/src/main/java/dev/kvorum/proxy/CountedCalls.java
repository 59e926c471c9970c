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
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the proxy's calls, and optionally logs their outcomes. It never logs their content, which may include
/// passwords.
record CountedCalls(RpcMetrics counts, boolean logs) implements ServerInterceptor {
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

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    RpcMethod method = COUNTED.get(call.getMethodDescriptor().getFullMethodName());
    String version = RequestMetadata.asHeaders(headers).clientApiVersion();
    CallObserver observer = method == null ? CallObserver.NONE : counts.started(method, version);
    Counted<Q, A> counted = new Counted<>(call, observer);
    return new SimpleForwardingServerCallListener<>(next.startCall(counted, headers)) {
      @Override
      public void onMessage(Q request) {
        observer.received(((byte[]) request).length);
        super.onMessage(request);
      }

      @Override
      public void onCancel() {
        counted.ended(Status.CANCELLED);
        super.onCancel();
      }
    };
  }

  private final class Counted<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final CallObserver observer;
    private final long begunNanos = System.nanoTime();
    private final AtomicBoolean over = new AtomicBoolean();

    Counted(ServerCall<Q, A> call, CallObserver observer) {
      super(call);
      this.observer = observer;
    }

    @Override
    public void sendMessage(A answer) {
      observer.sent(((byte[]) answer).length);
      super.sendMessage(answer);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      ended(status);
      super.close(status, trailers);
    }

    void ended(Status status) {
      if (over.getAndSet(true)) {
        return;
      }
      observer.ended(Objects.requireNonNull(GrpcCode.ofNumber(status.getCode().value())));
      if (logs) {
        LOG.atInfo()
            .addKeyValue("grpc.service", getMethodDescriptor().getServiceName())
            .addKeyValue("grpc.method", getMethodDescriptor().getBareMethodName())
            .addKeyValue("grpc.code", status.getCode().name())
            .addKeyValue("took", Duration.ofNanos(System.nanoTime() - begunNanos))
            .log("finished call");
      }
    }
  }
}
