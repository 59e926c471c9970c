package dev.kvorum.recipes;

import dev.kvorum.client.Scheduler;
import dev.kvorum.client.rpc.Backoff;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A background task of a recipe that is repeated until it succeeds, or until the recipe or its client is closed.
final class RetryingTask {
  static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final BackgroundRecipe recipe;
  private final Runnable attempt;
  private final SerialTask serial;
  private final AtomicBoolean isRetryScheduled = new AtomicBoolean();
  /// Only the running attempt uses it.
  private int failureCount;
  /// Guarded by this.
  private @Nullable Exception unreported;

  /// @param attempt may block; calls [#succeeded] or throws
  RetryingTask(BackgroundRecipe recipe, Executor executor, Runnable attempt) {
    this.recipe = recipe;
    this.attempt = attempt;
    this.serial = new SerialTask(executor, this::run);
  }

  /// Makes an attempt now, or after the present one.
  void request() {
    serial.request();
  }

  synchronized void succeeded() {
    unreported = null;
    recipe.failures.clear(this);
  }

  /// Makes an attempt after a short pause, and reports `failure` unless that succeeds within a second. A healthy
  /// cluster also ends streams, for example for a new token.
  synchronized void failed(Exception failure) {
    if (recipe.etcd.isClosed()) {
      retry(failure, 1);
      return;
    }
    unreported = failure;
    recipe.etcd.scheduler().after(GRACE_NANOS, () -> reportIfUnresolved(failure));
    scheduleAttempt(1);
  }

  private synchronized void reportIfUnresolved(Exception failure) {
    if (unreported == failure) {
      recipe.failures.report(this, failure);
    }
  }

  private void run() {
    if (recipe.isClosed()) {
      return;
    }
    try {
      attempt.run();
      failureCount = 0;
    } catch (RuntimeException e) {
      retry(e, ++failureCount);
    } catch (Error e) {
      retry(new RecipeException(e.toString(), e), ++failureCount);
    }
  }

  private synchronized void retry(Exception failure, int count) {
    unreported = null;
    if (recipe.etcd.isClosed()) {
      recipe.failures.report(this, Retry.clientClosed());
      return;
    }
    recipe.failures.report(this, failure);
    scheduleAttempt(count);
  }

  private void scheduleAttempt(int count) {
    if (isRetryScheduled.compareAndSet(false, true)) {
      Scheduler scheduler = recipe.etcd.scheduler();
      scheduler.afterNonBlocking(Backoff.nanos(count, scheduler.random()), this::endPause);
    }
  }

  private void endPause() {
    isRetryScheduled.set(false);
    request();
  }
}
