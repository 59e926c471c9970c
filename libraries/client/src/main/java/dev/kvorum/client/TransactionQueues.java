package dev.kvorum.client;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Lets the transactions of one client that conflict on a key take turns, in the order of their conflicts. Only one
/// commit on a key can succeed at a time, so simultaneous retries only load the cluster, and some would never win.
/// Thread-safe.
final class TransactionQueues {
  /// By the key with its namespace. No queue is empty. Guarded by this.
  private final Map<String, Queue> queues = new HashMap<>();

  private static final class Queue {
    final ArrayDeque<Turn> turns = new ArrayDeque<>();
    volatile long progressNanos;

    Queue(long startNanos) {
      this.progressNanos = startNanos;
    }
  }

  /// The place of one transaction in the queue of a key.
  static final class Turn {
    private final String key;
    private final Queue queue;
    private final CompletableFuture<Void> begun = new CompletableFuture<>();

    private Turn(String key, Queue queue) {
      this.key = key;
      this.queue = queue;
    }

    /// Done when all earlier transactions have left the queue.
    CompletableFuture<Void> begun() {
      return begun;
    }

    /// When a transaction of this queue last finished without a failed request, or else when the first one began.
    long progressNanos() {
      return queue.progressNanos;
    }

    void recordProgress(long nowNanos) {
      queue.progressNanos = nowNanos;
    }
  }

  /// @param startNanos when the transaction began
  synchronized Turn join(String key, long startNanos) {
    Turn turn = new Turn(key, queues.computeIfAbsent(key, unused -> new Queue(startNanos)));
    turn.queue.turns.add(turn);
    turn.queue.turns.getFirst().begun.complete(null);
    return turn;
  }

  synchronized void leave(Turn turn) {
    turn.queue.turns.remove(turn);
    if (turn.queue.turns.isEmpty()) {
      queues.remove(turn.key);
    } else {
      turn.queue.turns.getFirst().begun.complete(null);
    }
  }
}
