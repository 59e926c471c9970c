package dev.kvorum.server.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;

/// Follows calls for distributed tracing. Any thread.
@FunctionalInterface
public interface CallTracer {
  CallTracer NONE = (call, headers, counted) -> counted;

  /// @return `counted`, or one that traces the call and tells `counted` all it hears
  RpcObserver.CallObserver follow(ServerCall<?, ?> call, Metadata headers, RpcObserver.CallObserver counted);

  /// Sends what is left, if that takes no more than a moment.
  default void end() {}
}
