package dev.kvorum.node.call;

/// Follows calls for distributed tracing. Thread-safe.
@FunctionalInterface
public interface CallTracer {
  CallTracer NONE = (call, metrics) -> metrics;

  /// @return `metrics`, or an observer that traces the call and passes every event on to `metrics`
  CallObserver follow(Call call, CallObserver metrics);

  /// Sends the remaining spans, if that takes only a moment.
  default void end() {}
}
