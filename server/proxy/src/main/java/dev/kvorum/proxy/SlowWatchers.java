package dev.kvorum.proxy;

import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Protection;
import io.netty.util.concurrent.EventExecutor;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/// The clients for which events wait in the proxy. Under pressure, those that have been behind longest lose these
/// events, and read them from a member's history later. Owned by the loop of [JoinedWatches].
final class SlowWatchers {
  /// A client that is behind for less time is probably reading a burst.
  private static final long BEHIND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final MemoryBudget memory;
  private final EventExecutor home;
  private final SequencedMap<WatchBacklog, Long> behindSinceNanos = new LinkedHashMap<>();
  private boolean isCheckDue;

  SlowWatchers(MemoryBudget memory, EventExecutor home) {
    this.memory = memory;
    this.home = home;
  }

  void add(WatchBacklog backlog) {
    behindSinceNanos.putIfAbsent(backlog, System.nanoTime());
    checkLater();
  }

  void remove(WatchBacklog backlog) {
    behindSinceNanos.remove(backlog);
  }

  /// Not while a response is being delivered.
  void relievePressure() {
    while (!behindSinceNanos.isEmpty() && memory.isUnderPressure()) {
      boolean isSlow = System.nanoTime() - behindSinceNanos.firstEntry().getValue() >= BEHIND_NANOS;
      if (!isSlow && memory.hasRoomForAnswers()) {
        return;
      }
      if (behindSinceNanos.pollFirstEntry().getKey().dropEvents()) {
        memory.count(Protection.WATCH_WAIT);
      }
    }
  }

  /// Other calls can cause pressure while no event arrives.
  private void checkLater() {
    if (!isCheckDue && !behindSinceNanos.isEmpty()) {
      isCheckDue = true;
      home.schedule(this::check, BEHIND_NANOS, TimeUnit.NANOSECONDS);
    }
  }

  private void check() {
    isCheckDue = false;
    relievePressure();
    checkLater();
  }
}
