package dev.kvorum.node.call;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/// Counts the calls for which a stopping server waits: those that are not [endless][RpcMethod#isEndless]. Thread-safe.
public final class RunningCalls {
  /// Polling keeps the calls of different event loops from sharing a counter or a lock.
  private static final long POLL_MILLIS = 5;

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

  /// Waits until no call is running, or until the time is over.
  public void awaitNone(long timeoutNanos) throws InterruptedException {
    long deadline = System.nanoTime() + timeoutNanos;
    while (count() > 0 && deadline - System.nanoTime() > 0) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }
}
