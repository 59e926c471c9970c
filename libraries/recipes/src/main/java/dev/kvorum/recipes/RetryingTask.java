package dev.kvorum.recipes;

import dev.kvorum.client.Scheduler;
import dev.kvorum.client.rpc.Backoff;
import java.util.concurrent.atomic.AtomicBoolean;

/// A background task of a recipe that is repeated until it succeeds, or until the recipe or its client is closed.
final class RetryingTask {
  private final BackgroundRecipe recipe;
  private final Runnable attempt;
  private final SerialTask serial;
  private final AtomicBoolean isRetryScheduled = new AtomicBoolean();
  /// Only the running attempt uses it.
  private int failureCount;

  /// @param attempt may block; calls [#succeeded] or throws
  RetryingTask(BackgroundRecipe recipe, Runnable attempt) {
    this.recipe = recipe;
    this.attempt = attempt;
    this.serial = new SerialTask(recipe.etcd.scheduler(), this::run);
  }

  /// Makes an attempt now, or after the present one.
  void request() {
    serial.request();
  }

  void succeeded() {
    recipe.failures.clear(this);
  }

  /// Reports a failure, and makes an attempt after a short pause.
  void failed(Exception failure) {
    retry(failure, 1);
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

  private void retry(Exception failure, int count) {
    if (recipe.etcd.isClosed()) {
      recipe.failures.report(this, Retry.clientClosed());
      return;
    }
    recipe.failures.report(this, failure);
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
