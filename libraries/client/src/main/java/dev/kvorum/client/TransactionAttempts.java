package dev.kvorum.client;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.rpc.Backoff;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The attempts of one call of [Keys#transact].
///
/// After its first conflict, a transaction waits for its turn in the [TransactionQueues]. Other clients can still
/// conflict with it. So attempts come in pairs, with a pause after each pair. The second attempt uses the values that
/// the failed commit has returned, so it is one round trip ahead of a new transaction. Without that advantage, a thread
/// that commits in a loop would starve the threads that pause.
final class TransactionAttempts {
  /// Limits a pause to 400 ms.
  private static final int BACKOFF_STEPS_MAX = 4;
  /// No retry begins in the last tenth of the timeout, because a commit that times out has an unknown outcome.
  private static final int RESERVE_DIVISOR = 10;

  private final Keys keys;
  private final long timeoutNanos;
  /// When the timeout began.
  private long startNanos;
  /// From the first conflict on. A transaction stays in that one queue, so two cannot wait for each other.
  private TransactionQueues.@Nullable Turn turn;
  private int conflicts;

  TransactionAttempts(Keys keys) {
    this.keys = keys.onlyOnce();
    this.startNanos = keys.scheduler().nanos();
    this.timeoutNanos = TimeUnit.NANOSECONDS.convert(keys.patience());
  }

  <T extends @Nullable Object> T run(Function<Transaction, T> function) {
    boolean isProgress = true;
    try {
      return attemptUntilCommitted(function);
    } catch (RequestException e) {
      isProgress = e instanceof RequirementFailedException;
      throw e;
    } finally {
      if (turn != null) {
        if (isProgress) {
          turn.recordProgress(keys.scheduler().nanos());
        }
        keys.transactions().leave(turn);
      }
    }
  }

  private <T extends @Nullable Object> T attemptUntilCommitted(Function<Transaction, T> function) {
    Transaction attempt = newAttempt();
    int failedInTurn = 0;
    while (true) {
      Transaction next = newAttempt();
      try {
        T result = function.apply(attempt);
        if (!attempt.isCompacted() && attempt.commit(next)) {
          return result;
        }
      } catch (RuntimeException e) {
        if (!attempt.isCompacted()) {
          throw e;
        }
      } finally {
        attempt.end();
      }
      conflicts++;
      boolean hasWaited = turn == null && !attempt.isCompacted() && awaitTurn(attempt.conflictingKey(next));
      long spareNanos = spareNanos();
      if (hasWaited) {
        next = newAttempt();
      } else if (++failedInTurn % 2 == 0) {
        int step = Math.min(failedInTurn / 2, BACKOFF_STEPS_MAX);
        pause(Math.min(spareNanos, Backoff.nanos(step, keys.scheduler().random())), new CompletableFuture<>());
        next = newAttempt();
      }
      attempt = next;
    }
  }

  /// Joins the queue of `key`. The timeout starts again whenever a transaction ahead finishes.
  ///
  /// @return whether there was a transaction ahead
  private boolean awaitTurn(Bytes key) {
    TransactionQueues.Turn own = keys.transactions().join(keys.namespace().qualify(key.text()), startNanos);
    turn = own;
    boolean hasWaited = false;
    while (!own.begun().isDone()) {
      hasWaited = true;
      pause(spareNanos(), own.begun());
      if (own.progressNanos() - startNanos > 0) {
        startNanos = own.progressNanos();
      } else if (!own.begun().isDone()) {
        throw timedOut();
      }
    }
    return hasWaited;
  }

  /// The time in which another attempt may begin. @throws NotDoneException if there is none
  private long spareNanos() {
    long spareNanos = leftNanos() - timeoutNanos / RESERVE_DIVISOR;
    if (spareNanos <= 0) {
      throw timedOut();
    }
    return spareNanos;
  }

  private Transaction newAttempt() {
    return new Transaction(this::keysUntilDeadline);
  }

  private Keys keysUntilDeadline() {
    long leftNanos = leftNanos();
    if (leftNanos <= 0) {
      throw timedOut();
    }
    return keys.within(Duration.ofNanos(leftNanos));
  }

  private long leftNanos() {
    return timeoutNanos - (keys.scheduler().nanos() - startNanos);
  }

  private void pause(long nanos, CompletableFuture<?> end) {
    try {
      keys.scheduler().pause(nanos, end);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new NotDoneException(GrpcCode.CANCELED, "interrupted between two attempts of a transaction", e);
    }
  }

  private NotDoneException timedOut() {
    return new NotDoneException(
        GrpcCode.DEADLINE_EXCEEDED,
        "the transaction did not commit within " + TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + " ms, after "
            + conflicts + " conflicts");
  }
}
