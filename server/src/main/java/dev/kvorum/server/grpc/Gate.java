package dev.kvorum.server.grpc;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// What is asked of every call before its handler sees it, and who counts it.
///
/// @param hasLeader whether this member knows a leader, or expects one from the election that is under way
/// @param isLearner whether it has no vote yet
/// @param streams where streams register while they are open
/// @param stats tells the log of slow calls
/// @param stallNanos how long a large answer waits for a client that does not read
record Gate(
    BooleanSupplier hasLeader,
    BooleanSupplier isLearner,
    RpcObserver observer,
    CallTracer tracer,
    OpenStreams streams,
    RequestStats stats,
    long stallNanos) {
  RpcObserver.CallObserver started(ServerCall<?, ?> call, Metadata headers) {
    return tracer.follow(
        call, headers, observer.started(call.getMethodDescriptor(), CallContext.clientApiVersion(headers)));
  }

  /// A stream begins, to end when the server does, if not before.
  void opened(OpenStreams.Ending stream, Metadata headers) {
    streams.opened(stream, CallContext.requiresLeader(headers));
  }

  /// @param request null when the call is a stream
  /// @throws EtcdException when it must not go on
  void check(ServerCall<?, ?> call, Metadata headers, @Nullable Object request) {
    if (isLearner.getAsBoolean() && !Learners.serve(call.getMethodDescriptor().getFullMethodName(), request)) {
      throw EtcdException.of(EtcdError.NOT_SUPPORTED_FOR_LEARNER);
    }
    if (CallContext.requiresLeader(headers) && !hasLeader.getAsBoolean()) {
      throw EtcdException.of(EtcdError.NO_LEADER);
    }
  }
}
