package dev.kvorum.member.fair;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.call.Caller;
import dev.kvorum.member.call.ClientId;
import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.member.call.RequestTrace;
import dev.kvorum.member.call.Resource;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A [FairGate] for jobs that each take one of a few slots. A client is charged the time that its jobs hold one.
/// Any thread; never blocks.
public final class FairSlots {
  private static final EtcdException CANCELLED = EtcdException.of(GrpcCode.CANCELED, "context canceled");

  private final Fairness fairness;
  private final Resource resource;

  /// Guarded by this object, like the next field.
  private final FairGate<Slot> gate;

  /// Whether a thread is starting the waiting jobs. A job that ends at once must not start the next one recursively.
  private boolean isStarting;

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
    this.gate = new FairGate<>(fairness, slots, waitingMax);
  }

  /// @param estimateNanos for how long the job is expected to hold its slot
  public void submit(Caller caller, long estimateNanos, Job job) {
    Slot slot = new Slot(fairness.queuedAs(caller.client()), resource, estimateNanos, caller.trace(), job);
    boolean hasEntered;
    boolean isWaiting;
    synchronized (this) {
      hasEntered = gate.tryEnter(slot);
      isWaiting = !hasEntered && gate.tryWait(slot);
    }
    if (hasEntered) {
      begin(slot);
    } else if (isWaiting) {
      startWaiting(); // the number of slots may have grown
    } else {
      job.refuse(MemoryBudget.refusal());
    }
  }

  private void begin(Slot slot) {
    long begunNanos = fairness.clock().nanos();
    slot.job.begin(
        () -> {
          leave(slot, fairness.clock().nanos() - begunNanos);
          startWaiting();
        });
  }

  private synchronized void leave(Slot slot, long heldNanos) {
    gate.leave(slot);
    gate.charge(slot, heldNanos);
  }

  private void startWaiting() {
    for (Slot slot = enterNext(false); slot != null; slot = enterNext(true)) {
      if (slot.job.isCancelled()) {
        gate.countDrop(slot);
        leave(slot, 0);
        slot.job.refuse(CANCELLED);
      } else {
        begin(slot);
      }
    }
  }

  /// @param isStarter whether this thread has set [#isStarting]
  private synchronized @Nullable Slot enterNext(boolean isStarter) {
    if (isStarting && !isStarter) {
      return null;
    }
    Slot next = gate.hasRoom() ? gate.next() : null;
    if (next != null) {
      gate.enterNext();
    }
    isStarting = next != null;
    return next;
  }

  public synchronized int waitingCount() {
    return gate.waitingCount();
  }
}
