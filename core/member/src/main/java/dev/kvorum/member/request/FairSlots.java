package dev.kvorum.member.request;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import java.util.function.LongSupplier;

/// A [FairGate] for jobs that each take one of a few slots. A client is charged the time that its jobs hold one.
/// Any thread; never blocks.
public final class FairSlots {
  private final Fairness fairness;
  private final Resource resource;

  /// Owns the gate.
  private final SerialTasks serial = new SerialTasks();

  private final FairGate<Slot> gate;

  /// Exactly one of [#begin] and [#refuse] is called, on any thread. Neither may block.
  public interface Job {
    /// @param end to be run exactly once, on any thread, when the job has finished
    void begin(Runnable end);

    /// The job does not run: too many of its client's jobs wait, or it is cancelled.
    void refuse(EtcdException why);

    /// Asked when a job that has waited gets its turn.
    boolean isCancelled();
  }

  private static final class Slot extends Ticket {
    final Job job;

    Slot(ClientId client, Resource resource, long nanos, RequestTrace trace, Job job) {
      super(client, resource, 1, nanos, trace);
      this.job = job;
    }
  }

  /// @param slots without the gate's reserve
  public FairSlots(Fairness fairness, Resource resource, LongSupplier slots, int waitingMax) {
    this.fairness = fairness;
    this.resource = resource;
    this.gate = new FairGate<>(fairness, slots, waitingMax, 0);
  }

  /// @param estimateNanos for how long the job is expected to hold its slot
  public void submit(Caller caller, long estimateNanos, Job job) {
    Slot slot = new Slot(fairness.queuedAs(caller.client()), resource, estimateNanos, caller.trace(), job);
    serial.execute(() -> arrive(slot));
  }

  private void arrive(Slot slot) {
    if (gate.tryEnter(slot)) {
      begin(slot);
    } else if (gate.tryWait(slot)) {
      startWaiting(); // the number of slots may have grown
    } else {
      slot.job.refuse(MemoryBudget.refusal());
    }
  }

  private void begin(Slot slot) {
    long begunNanos = fairness.clock().nanos();
    slot.job.begin(() -> serial.execute(() -> end(slot, begunNanos)));
  }

  private void end(Slot slot, long begunNanos) {
    gate.leave(slot);
    gate.charge(slot, fairness.clock().nanos() - begunNanos);
    startWaiting();
  }

  private void startWaiting() {
    for (Slot slot = gate.next(); slot != null && gate.hasRoom(); slot = gate.next()) {
      gate.enterNext();
      if (slot.job.isCancelled()) {
        gate.countDrop(slot);
        gate.leave(slot);
        slot.job.refuse(EtcdException.of(EtcdError.CONTEXT_CANCELED));
      } else {
        begin(slot);
      }
    }
  }

  public int waitingCount() {
    return (int) fairness.delays().totals(resource).waiting();
  }
}
