package dev.kvorum.member.request;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Invariant;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// A [FairGate] for jobs that take a part of a capacity while they run. A client is charged the time that its jobs
/// hold their parts. Any thread; never blocks.
public final class FairSlots {
  private final Fairness fairness;
  private final Resource resource;

  /// Owns the gate.
  private final SerialTasks serial = new SerialTasks();

  private final FairGate<Slot> gate;
  private final Holdings running = new Holdings();

  /// Runs on any thread, and must not block.
  @FunctionalInterface
  public interface Job {
    /// @param end to be run exactly once, on any thread, when the job has finished
    void begin(Runnable end);
  }

  private final class Slot extends Ticket {
    private final Job job;
    private final Consumer<EtcdException> refused;

    Slot(Caller caller, long size, long nanos, Job job, Consumer<EtcdException> refused) {
      super(fairness, caller, FairSlots.this.resource, size, nanos);
      this.job = job;
      this.refused = refused;
    }

    void begin() {
      if (caller().hasEnded()) {
        gate.leave(this);
        refuse(EtcdException.of(EtcdError.CONTEXT_CANCELED));
        return;
      }
      long begunNanos = fairness.clock().nanos();
      running.add(client, 1);
      job.begin(() -> serial.execute(() -> end(begunNanos)));
      release();
    }

    private void end(long begunNanos) {
      Invariant.check(isInside(), "a job ends twice");
      running.add(client, -1);
      gate.leave(this);
      gate.charge(this, fairness.clock().nanos() - begunNanos);
      gate.admit(any -> true, Slot::begin);
    }

    @Override
    public void refuse(EtcdException why) {
      refused.accept(why);
      release();
    }
  }

  /// @param capacity without the gate's reserve
  public FairSlots(Fairness fairness, Resource resource, LongSupplier capacity, int waitingMax) {
    this.fairness = fairness;
    this.resource = resource;
    this.gate = new FairGate<>(fairness, serial, capacity, waitingMax, 0);
  }

  /// @param estimateNanos for how long the job is expected to hold `size` of the capacity
  /// @param refused runs instead of the job, on any thread, if the queue is full or the request has ended
  public void submit(Caller caller, long size, long estimateNanos, Job job, Consumer<EtcdException> refused) {
    Slot slot = new Slot(caller, size, estimateNanos, job, refused);
    serial.execute(() -> arrive(slot));
  }

  private void arrive(Slot slot) {
    if (gate.tryEnter(slot)) {
      slot.begin();
    } else {
      // A client behind its own jobs waits as in any thread pool. The users of the memory gates count for themselves.
      if (resource != Resource.MEMORY && running.total() > running.ofClient(slot.client)) {
        fairness.budget().count(Protection.THREAD_WAIT);
      }
      gate.await(slot);
      gate.admit(any -> true, Slot::begin); // the capacity may have grown
    }
  }

  public int waitingCount() {
    return (int) fairness.delays().totals(resource).waiting();
  }
}
