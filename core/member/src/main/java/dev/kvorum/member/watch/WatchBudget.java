package dev.kvorum.member.watch;

import dev.kvorum.env.Invariant;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryPlan.Part;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// The memory of all watch streams.
///
/// Watchers count as the memory of connections, and a session is part of the charge of its call. The history being
/// read, responses in outboxes and unsent output have a share of the request budget.
///
/// The share is a quarter of the member's budget, or half of that while other responses fill the budget. A response
/// larger than half the share is sent once the others hold at most the other half. So at least one stream always makes
/// progress.
///
/// Only the watch loop takes memory; any thread releases it. Room that it has found therefore stays available.
final class WatchBudget {
  private static final int SHARE_PARTS = 4;

  /// Watchers leave this fraction of the connections' memory for new connections.
  private static final int RESERVE_PARTS = 8;

  private static final long CLOSED = Long.MIN_VALUE / 2;

  private final MemoryBudget memory;
  private final Runnable whenRoom;
  private final AtomicLong held = new AtomicLong();
  private long watcherBytes;
  /// The bytes that the first waiter needs. Read it after `wanted`.
  private long wantedBytes;
  private final AtomicBoolean wanted = new AtomicBoolean();

  /// @param whenRoom called on the thread that releases the awaited memory; must not block
  WatchBudget(MemoryBudget memory, Runnable whenRoom) {
    this.memory = memory;
    this.whenRoom = whenRoom;
  }

  /// Any thread.
  boolean hasRoomForWatcher(boolean isEarly) {
    long bytesMax = memory.plan().connectionBytesMax();
    return memory.connectionBytes() < bytesMax - bytesMax / RESERVE_PARTS / (isEarly ? 2 : 1);
  }

  /// @param bytes negative when the watcher is removed
  void countWatcher(long bytes) {
    memory.countConnection(bytes);
    watcherBytes += bytes;
  }

  long watcherBytes() {
    return watcherBytes;
  }

  long shareBytes() {
    long share = memory.share(Part.REQUESTS) / SHARE_PARTS;
    return memory.hasRoomForAnswers() ? share : share / 2;
  }

  /// What could be taken now.
  long freeBytes() {
    return Math.max(0, shareBytes() - held.get());
  }

  private boolean has(long bytes) {
    return bytes <= largestBytes();
  }

  /// The largest size that may be taken now. Nothing overtakes a response that waits for memory.
  long fitting() {
    return wanted.get() ? 0 : largestBytes();
  }

  private long largestBytes() {
    long share = shareBytes();
    long now = held.get();
    return now <= share - share / 2 ? Long.MAX_VALUE : share - now;
  }

  /// Takes bytes that have found room, or that are bounded in another way.
  void take(long bytes) {
    held.addAndGet(bytes);
    memory.force(bytes);
  }

  /// Any thread.
  void give(long bytes) {
    if (bytes == 0) {
      return;
    }
    long left = held.addAndGet(-bytes);
    if (left < CLOSED) {
      return;
    }
    Invariant.check(left >= 0, "watches release only memory that they have taken");
    memory.give(bytes);
    if (wanted.get() && has(wantedBytes)) {
      setWanted(false);
      whenRoom.run();
    }
  }

  /// Whether `bytes` may be taken. If not, `whenRoom` is called when they may.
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

  /// No response waits for memory any more.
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
