package dev.kvorum.proxy;

import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Protection;
import io.grpc.Status;
import io.netty.util.concurrent.EventExecutor;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Decides when the proxy may hold a member's response as a whole. The caller charges the budget. Any thread.
final class ResponseMemory {
  /// A response of this size fits into the first window of its stream, so waiting would save no memory.
  static final int SMALL_BYTES = UpstreamConnection.STREAM_WINDOW_BYTES;

  /// The budget does not report released memory, so the first waiter looks again at this interval.
  private static final long RETRY_MILLIS = 10;

  private final MemoryBudget budget;
  private final int messageBytesMax;
  private final EventExecutor timers;
  private final SequencedSet<Runnable> waiters = new LinkedHashSet<>();
  private boolean isRetryDue;

  /// @param messageBytesMax `--max-recv-bytes`
  ResponseMemory(MemoryBudget budget, int messageBytesMax, EventExecutor timers) {
    this.budget = budget;
    this.messageBytesMax = messageBytesMax;
    this.timers = timers;
  }

  MemoryBudget budget() {
    return budget;
  }

  boolean fitsWithoutPressure(long bytes) {
    return budget.usedBytes() + bytes <= budget.limitBytes() / 2;
  }

  boolean fitsBudget(int size) {
    return size <= SMALL_BYTES || budget.usedBytes() + size <= budget.limitBytes();
  }

  /// Why a response is never accepted; null if it is.
  ///
  /// @param isHeld whether the proxy must hold it as a whole. A namespace needs a second copy for a moment
  @Nullable Status refusal(int size, boolean isHeld) {
    if (size > messageBytesMax) {
      return Status.RESOURCE_EXHAUSTED.withDescription(
          "grpc: received message larger than max (" + size + " vs. " + messageBytesMax + ")");
    }
    if (isHeld && size > budget.limitBytes()) {
      budget.count(Protection.REFUSAL);
      return noMemoryFor(size);
    }
    return null;
  }

  static Status noMemoryFor(int size) {
    return Status.RESOURCE_EXHAUSTED.withDescription("the proxy has no memory for a response of " + size + " bytes");
  }

  /// Whether there is room now for a response that cannot be passed on in pieces. Such responses take turns. The
  /// largest need a budget that is three quarters free.
  ///
  /// @param waiter after false, it is run when it should ask again, until it gets true or calls [#stopWaiting]. It must
  ///     not block
  synchronized boolean hasRoom(int size, Runnable waiter, Protection wait) {
    if (size <= SMALL_BYTES) {
      return true;
    }
    boolean isFirst = waiters.isEmpty() || waiters.getFirst().equals(waiter);
    if (isFirst && budget.usedBytes() <= Math.max(budget.answerBytesMax() - size, budget.limitBytes() / 4)) {
      stopWaiting(waiter);
      return true;
    }
    if (waiters.add(waiter)) {
      budget.count(wait);
      budget.countWaiter(1); // the front then closes connections that hold memory and do not read
      retryLater();
    }
    return false;
  }

  synchronized void stopWaiting(Runnable waiter) {
    if (waiters.remove(waiter)) {
      budget.countWaiter(-1);
      wakeFirst();
    }
  }

  private void retryLater() {
    if (!isRetryDue && !waiters.isEmpty()) {
      isRetryDue = true;
      timers.schedule(this::retry, RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private synchronized void retry() {
    isRetryDue = false;
    wakeFirst();
    retryLater();
  }

  private void wakeFirst() {
    if (!waiters.isEmpty()) {
      waiters.getFirst().run();
    }
  }
}
