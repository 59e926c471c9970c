package dev.kvorum.node.call;

import dev.kvorum.api.GrpcCode;

/// Follows one call for metrics or tracing, on the call's loop.
@FunctionalInterface
public interface CallObserver {
  CallObserver NONE = code -> {};

  default void received(int bytes) {}

  default void parsed(Object request) {}

  default void sent(int bytes) {}

  void ended(GrpcCode code);
}
