package dev.kvorum.embed.scheduling;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/// The commands that wait for a scheduler's thread. Thread-safe.
final class Commands {
  /// A command and its result.
  record Command<T>(Callable<T> work, CompletableFuture<T> result) {
    void run() {
      try {
        result.complete(work.call());
      } catch (Exception | Error e) {
        result.completeExceptionally(e);
      }
    }

    void reject() {
      result.completeExceptionally(new IllegalStateException("this Kvorum is closed"));
    }
  }

  private final Queue<Command<?>> waiting = new ArrayDeque<>();
  private volatile boolean stopping;

  <T> CompletableFuture<T> add(Callable<T> work) {
    Command<T> command = new Command<>(work, new CompletableFuture<>());
    synchronized (this) {
      if (!stopping) {
        waiting.add(command);
        return command.result();
      }
    }
    command.reject();
    return command.result();
  }

  /// Replaces the waiting commands by `last`, and rejects all later ones.
  CompletableFuture<Void> stop(Runnable last) {
    Command<Object> command = new Command<>(Executors.callable(last), new CompletableFuture<>());
    List<Command<?>> rejected;
    synchronized (this) {
      rejected = List.copyOf(waiting);
      waiting.clear();
      waiting.add(command);
      stopping = true;
    }
    rejected.forEach(Command::reject);
    return command.result().thenRun(() -> {});
  }

  synchronized @Nullable Command<?> poll() {
    return waiting.poll();
  }

  boolean isStopping() {
    return stopping;
  }

  /// Whether the last command has been taken.
  synchronized boolean isFinished() {
    return stopping && waiting.isEmpty();
  }
}
