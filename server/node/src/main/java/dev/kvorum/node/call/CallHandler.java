package dev.kvorum.node.call;

/// Serves calls.
@FunctionalInterface
public interface CallHandler {
  /// Called on the call's loop. It may send on `call` and close it before it returns.
  CallListener start(Call call);
}
