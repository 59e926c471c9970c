package dev.kvorum.member.request;

import dev.kvorum.api.EtcdException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Lets requests, or responses, wait in a fair order for room in the [MemoryBudget]. Any thread; never blocks.
///
/// The gate can always give out a part of the budget, whatever others hold, and more while there is room. So no wait
/// depends on a holder outside the gate, such as a request that is still arriving.
public final class MemoryGate {
  /// The queue needs no limit of its own, because each waiting call is charged.
  private static final int WAITING_MAX = Integer.MAX_VALUE / 2;

  private final MemoryBudget memory;
  private final int assuredParts;
  private final int ceilingQuarters;
  private final FairSlots slots;
  private final AtomicLong enteredBytes = new AtomicLong();

  /// @param assuredParts the gate can always give out this part of the budget
  /// @param ceilingQuarters it gives out more until so many quarters of the budget are in use
  public MemoryGate(Fairness fairness, int assuredParts, int ceilingQuarters) {
    this.memory = fairness.budget();
    this.assuredParts = assuredParts;
    this.ceilingQuarters = ceilingQuarters;
    this.slots = new FairSlots(fairness, Resource.MEMORY, this::capacity, WAITING_MAX);
  }

  /// The reserve of the [FairGate] adds a quarter.
  private long capacity() {
    long heldByOthers = memory.usedBytes() - enteredBytes.get();
    long room = memory.limitBytes() / 4 * ceilingQuarters - heldByOthers;
    return Math.max(memory.share(MemoryPlan.Part.REQUESTS) / assuredParts, room) / 5 * 4;
  }

  /// Runs either `job` or `refuse`.
  ///
  /// @param job must charge `bytes` at once, and run its end when it has given them back
  public void await(Caller caller, long bytes, FairSlots.Job job, Consumer<EtcdException> refuse) {
    memory.countWaiter(caller.remote(), 1);
    Reply<Runnable> turn =
        Reply.after(() -> memory.countWaiter(caller.remote(), -1), Reply.of(end -> begin(bytes, job, end), refuse));
    slots.submit(caller, bytes, bytes, turn::complete, turn::refuse); // a byte takes about a nanosecond to serve
  }

  private void begin(long bytes, FairSlots.Job job, Runnable end) {
    enteredBytes.addAndGet(bytes);
    job.begin(
        () -> {
          enteredBytes.addAndGet(-bytes);
          end.run();
        });
  }
}
