package dev.kvorum.member.concurrency;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The calls that wait for a lock or an election. They can last for any time, so a stop ends them. Thread-safe.
public final class Turns {
  private final Set<Turn> waiting = ConcurrentHashMap.newKeySet();
  private volatile boolean isStopping;

  void add(Turn turn) {
    waiting.add(turn);
    if (isStopping) {
      turn.stop();
    }
  }

  void remove(Turn turn) {
    waiting.remove(turn);
  }

  public boolean isEmpty() {
    return waiting.isEmpty();
  }

  /// Ends the present waits and all later ones.
  public void stop() {
    isStopping = true;
    waiting.forEach(Turn::stop);
  }
}
