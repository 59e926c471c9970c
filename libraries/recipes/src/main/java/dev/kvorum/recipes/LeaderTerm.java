package dev.kvorum.recipes;

import dev.kvorum.client.Etcd;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// One run of a [LeaderTask]. Its end has two steps, so that the next leader does not start while the task runs. First
/// the task is told to stop. The leadership is released only when the task has returned, or after the TTL. Thread-safe.
final class LeaderTerm {
  private final Etcd etcd;
  private final Duration ttl;
  private final Thread taskThread = Thread.currentThread();
  private final CompletableFuture<Void> stopRequested = new CompletableFuture<>();
  private final CompletableFuture<Void> taskEnded = new CompletableFuture<>();

  /// The calling thread runs the task.
  LeaderTerm(Etcd etcd, Duration ttl) {
    this.etcd = etcd;
    this.ttl = ttl;
  }

  /// Does not block, and runs no code of the application.
  void requestStop() {
    stopRequested.complete(null);
  }

  boolean isStopRequested() {
    return stopRequested.isDone();
  }

  /// Completes `future`, whose callbacks may block, at [#requestStop].
  void completeAtStop(CompletableFuture<Void> future) {
    if (isStopRequested()) {
      future.complete(null);
    } else {
      stopRequested.thenRun(() -> etcd.scheduler().run(() -> future.complete(null)));
    }
  }

  void taskEnded() {
    taskEnded.complete(null);
  }

  /// Tells the task to stop, and waits for its end for at most the TTL.
  ///
  /// @return false, at once, if the task itself is the caller
  boolean stopAndWait() {
    requestStop();
    if (Thread.currentThread() == taskThread && !taskEnded.isDone()) {
      return false;
    }
    OwnedLease.awaitCleanup(etcd, ttl, taskEnded);
    return true;
  }
}
