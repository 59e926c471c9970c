package dev.kvorum.node.call;

/// Receives the events of one [Call], on the call's loop.
public interface CallListener {
  /// A request that [Call#request] allowed.
  void onMessage(byte[] message);

  /// The client sends no more requests. This follows the delivery of the last one.
  void onHalfClose();

  /// [Call#isReady] has become true again.
  void onReady();

  /// The last event, reported exactly once: the status has left, or the call was aborted, cancelled by the client,
  /// ended by its deadline, or lost with its connection.
  void onClosed();
}
