package dev.kvorum.node.call;

import java.util.concurrent.atomic.LongAdder;

/// Counts the calls for which a stopping server waits: those that are not [endless][RpcMethod#isEndless]. Thread-safe.
public final class RunningCalls {
  private final LongAdder started = new LongAdder();
  private final LongAdder closed = new LongAdder();

  public void started(RpcMethod method) {
    if (!method.isEndless()) {
      started.increment();
    }
  }

  /// The whole response has been passed to the connection, or the call was cancelled.
  public void closed(RpcMethod method) {
    if (!method.isEndless()) {
      closed.increment();
    }
  }

  /// The number of running calls. While calls start and close it may be too high, but it is never too low.
  public long count() {
    long closedBefore = closed.sum();
    return started.sum() - closedBefore;
  }
}
