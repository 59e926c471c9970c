package dev.kvorum.member.watch;

import dev.kvorum.api.Encoded;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryPlan.Part;
import dev.kvorum.member.request.Protection;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/// The memory of all watch streams. Owned by the watch loop, except where a method says otherwise.
///
/// Watchers count as the memory of connections. The responses in outboxes are a cache of the store, with a part of the
/// heap of its own. Nothing waits for that part: [Eviction] makes room in it. It is not charged to the request budget,
/// because other clients' requests wait for that.
final class WatchMemory {
  /// Watchers leave this fraction of the connections' memory for new connections.
  private static final int RESERVE_PARTS = 8;

  private final MemoryBudget memory;
  /// Both only rise. The event loops release memory at the same time, so they do not share one counter.
  private long takenBytes;
  private final LongAdder releasedBytes = new LongAdder();
  private long watcherBytes;

  /// Encoded events that the responses of several watchers refer to. They count once, while a response holds them.
  final class SharedEvents {
    final Encoded bytes;
    private final AtomicInteger holders = new AtomicInteger();

    private SharedEvents(Encoded bytes) {
      this.bytes = bytes;
    }

    void retain() {
      if (holders.getAndIncrement() == 0) {
        take(bytes.size());
      }
    }

    /// Any thread.
    void release() {
      if (holders.decrementAndGet() == 0) {
        give(bytes.size());
      }
    }
  }

  WatchMemory(MemoryBudget memory) {
    this.memory = memory;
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

  /// What all outboxes may hold together. Any thread.
  long bytesMax() {
    return memory.share(Part.OVERDRAFT);
  }

  long heldBytes() {
    return takenBytes - releasedBytes.sum();
  }

  /// All bytes that were ever taken. It orders responses by their age.
  long takenBytes() {
    return takenBytes;
  }

  SharedEvents share(Encoded events) {
    return new SharedEvents(events);
  }

  void take(long bytes) {
    takenBytes += bytes;
  }

  /// Any thread.
  void give(long bytes) {
    releasedBytes.add(bytes);
  }

  /// Any thread.
  void count(Protection protection) {
    memory.count(protection);
  }
}
