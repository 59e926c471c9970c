package dev.kvorum.member.kv;

import dev.kvorum.api.EtcdException;
import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.member.call.MemoryPlan.Part;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/// Limits the number of concurrent large reads. The others wait in order of arrival.
///
/// A running read takes [#SLOT_BYTES] of the memory budget, whatever the size of its response. That covers the current
/// chunk and the unsent output. A read is refused if [#WAITING_MAX] are waiting. Any thread.
final class LargeReads {
  /// One chunk as records, the same chunk encoded, and up to two chunks in the network's buffers.
  static final long SLOT_BYTES = 4L << 20;

  /// One slow client must not hold up all others.
  private static final int SLOTS_MIN = 2;

  private static final int SLOTS_MAX = 16;
  private static final int WAITING_MAX = 4_096;

  private final MemoryBudget memory;
  private final ConcurrentLinkedQueue<Read> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicInteger running = new AtomicInteger();

  /// A read that needs a slot.
  interface Read {
    /// The read has got a slot. It must call [LargeReads#ended] exactly once.
    void begin();

    /// Whether the caller has gone. A cancelled read is skipped.
    boolean isCancelled();

    void refuse(EtcdException why);
  }

  LargeReads(MemoryBudget memory) {
    this.memory = memory;
  }

  void submit(Read read) {
    if (waiting.incrementAndGet() > WAITING_MAX) {
      waiting.decrementAndGet();
      read.refuse(MemoryBudget.refusal());
      return;
    }
    memory.countWaiter(1);
    queue.add(read);
    beginNext();
  }

  /// Releases the slot of a running read.
  void ended() {
    memory.give(SLOT_BYTES);
    running.decrementAndGet();
    beginNext();
  }

  private long slots() {
    return Math.clamp(memory.share(Part.REQUESTS) / 2 / SLOT_BYTES, SLOTS_MIN, SLOTS_MAX);
  }

  private void beginNext() {
    while (!queue.isEmpty()) {
      int now = running.get();
      if (now >= slots() || now > 0 && !memory.hasRoomForAnswers()) {
        return; // the read that ends calls this again
      }
      if (running.compareAndSet(now, now + 1)) {
        Read next = queue.poll();
        if (next != null) {
          waiting.decrementAndGet();
          memory.countWaiter(-1);
        }
        if (next == null || next.isCancelled()) {
          running.decrementAndGet();
        } else {
          memory.force(SLOT_BYTES); // the check above limits the overdraft to one slot
          next.begin();
        }
      }
    }
  }

  /// Reads that wait for their turn.
  int waiting() {
    return waiting.get();
  }

  int running() {
    return running.get();
  }
}
