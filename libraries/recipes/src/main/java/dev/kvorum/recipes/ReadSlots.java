package dev.kvorum.recipes;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Scheduler;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;

/// Limits the background reads of one client. Each read blocks a thread during an outage, and a client can follow
/// thousands of ranges. Thread-safe.
final class ReadSlots {
  private static final int SLOTS = 8;
  private static final Map<Scheduler, ReadSlots> BY_CLIENT = Collections.synchronizedMap(new WeakHashMap<>());

  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int used;

  private ReadSlots() {}

  static Executor of(Etcd etcd) {
    Scheduler scheduler = etcd.scheduler();
    ReadSlots slots = BY_CLIENT.computeIfAbsent(scheduler, unused -> new ReadSlots());
    return task -> {
      if (slots.takeOrQueue(task)) {
        slots.start(scheduler, task);
      }
    };
  }

  private void start(Scheduler scheduler, Runnable task) {
    scheduler.run(() -> {
      try {
        task.run();
      } finally {
        nextOrRelease().ifPresent(next -> start(scheduler, next));
      }
    });
  }

  private synchronized boolean takeOrQueue(Runnable task) {
    if (used == SLOTS) {
      waiting.add(task);
      return false;
    }
    used++;
    return true;
  }

  private synchronized Optional<Runnable> nextOrRelease() {
    if (waiting.isEmpty()) {
      used--;
    }
    return Optional.ofNullable(waiting.poll());
  }
}
