package dev.kvorum.member.read;

import dev.kvorum.api.EtcdException;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.FairSlots;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryPlan.Part;
import dev.kvorum.member.request.Resource;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Limits the number of concurrent large reads. The others wait for their turn.
///
/// A running read takes [#SLOT_BYTES] of the memory budget, whatever the size of its response. That covers the current
/// chunk and the unsent output. Any thread.
public final class LargeReads {
  /// One chunk as records, the same chunk encoded, and up to two chunks in the network's buffers.
  public static final long SLOT_BYTES = 4L << 20;

  /// Without the reserve of the gate, which makes it 2 to 15. So one slow client does not hold up all others.
  private static final int SLOTS_MAX = 12;

  private static final int WAITING_MAX = 4_096;

  private final MemoryBudget memory;
  private final FairSlots slots;
  private final AtomicInteger running = new AtomicInteger();

  public LargeReads(MemoryBudget memory, Fairness fairness) {
    this.memory = memory;
    this.slots = new FairSlots(fairness, Resource.LARGE_READS, this::slots, WAITING_MAX);
  }

  /// With the reserve, they take at most half of the budget.
  private long slots() {
    long fitting = memory.share(Part.REQUESTS) / 2 / SLOT_BYTES;
    return memory.hasRoomForAnswers() ? Math.clamp(fitting * 4 / 5, 1, SLOTS_MAX) : 0;
  }

  /// See [FairSlots#submit].
  public void submit(Caller caller, long estimateNanos, FairSlots.Job read, Consumer<EtcdException> refuse) {
    FairSlots.Job charged =
        end -> {
          memory.force(SLOT_BYTES); // without room, only one read runs
          running.incrementAndGet();
          read.begin(() -> end(end));
        };
    memory.await(slots, caller, 1, estimateNanos, charged, refuse);
  }

  private void end(Runnable freeSlot) {
    memory.give(SLOT_BYTES);
    running.decrementAndGet();
    freeSlot.run();
  }

  /// Reads that wait for their turn.
  public int waiting() {
    return slots.waitingCount();
  }

  public int running() {
    return running.get();
  }
}
