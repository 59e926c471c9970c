package dev.kvorum.member.watch;

import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryPlan.Part;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// The memory that all watch streams share: the history being read, responses in outboxes, and unsent output.
///
/// The share is a quarter of the member's budget, or half of that while other responses fill the budget. A response
/// larger than half the share is sent once the others hold at most the other half. So at least one stream always makes
/// progress.
///
/// Only the watch loop takes memory; any thread releases it. Room that [#has] has found therefore stays available.
final class WatchBudget {
  private static final int SHARE_PARTS = 4;
  private static final long CLOSED = Long.MIN_VALUE / 2;

  private final MemoryBudget memory;
  private final Runnable whenRoom;
  private final AtomicLong held = new AtomicLong();
  /// The bytes that the first waiter needs. Read it after `wanted`.
  private long wantedBytes;
  private final AtomicBoolean wanted = new AtomicBoolean();

  /// @param whenRoom called on the thread that releases the awaited memory; must not block
  WatchBudget(MemoryBudget memory, Runnable whenRoom) {
    this.memory = memory;
    this.whenRoom = whenRoom;
  }

  long shareBytes() {
    long share = memory.share(Part.REQUESTS) / SHARE_PARTS;
    return memory.hasRoomForAnswers() ? share : share / 2;
  }

  /// What could be taken now.
  long freeBytes() {
    return Math.max(0, shareBytes() - held.get());
  }

  boolean has(long bytes) {
    return bytes <= fitting();
  }

  /// The largest size that fits now.
  long fitting() {
    long share = shareBytes();
    long now = held.get();
    return now <= share - share / 2 ? Long.MAX_VALUE : share - now;
  }

  /// Takes bytes that [#has] has allowed, or that are bounded in another way.
  void take(long bytes) {
    held.addAndGet(bytes);
    memory.force(bytes);
  }

  /// Any thread.
  void give(long bytes) {
    if (bytes == 0 || held.addAndGet(-bytes) < CLOSED) {
      return;
    }
    memory.give(bytes);
    if (wanted.get() && has(wantedBytes)) {
      setWanted(false);
      whenRoom.run();
    }
  }

  /// The same, and if not, `whenRoom` will be called when there is.
  boolean hasOrAwaits(long bytes) {
    if (!has(bytes)) {
      wantedBytes = bytes;
      setWanted(true);
      if (!has(bytes)) { // memory may have been released between the test and the flag
        return false;
      }
    }
    setWanted(false);
    return true;
  }

  /// The watchers that have waited for room are gone.
  void stopWaiting() {
    setWanted(false);
  }

  private void setWanted(boolean isWanted) {
    if (wanted.compareAndSet(!isWanted, isWanted)) {
      memory.countWaiter(isWanted ? 1 : -1);
    }
  }

  /// Whether a watcher waits for memory. Any thread.
  boolean isShort() {
    return wanted.get();
  }

  /// Releases all memory, after the last [#take]. Later releases are ignored.
  void close() {
    setWanted(false);
    memory.give(Math.max(0, held.getAndSet(CLOSED)));
  }
}
