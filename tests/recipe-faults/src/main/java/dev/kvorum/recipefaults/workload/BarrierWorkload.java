package dev.kvorum.recipefaults.workload;

import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Lease;
import dev.kvorum.client.RequestException;
import dev.kvorum.recipefaults.process.ClientProcess;
import dev.kvorum.recipes.Barrier;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;

/// `Barrier`. Each process holds it from time to time, with or without a lease, and waits for it.
///
/// - `closed`: a waiter passes only if the key was absent at some revision during the wait.
/// - `hold`: the key exists at some revision during `hold`. If `hold` returns true, the key was created then.
/// - `progress`: each waiter passes once the barrier is released, although nobody holds it again.
final class BarrierWorkload extends Workload {
  /// A call, and the revisions of the store before and after it.
  private record Call(Worker worker, boolean result, long from, long to) {}

  private final Queue<Call> passes = new ConcurrentLinkedQueue<>();
  private final Queue<Call> holds = new ConcurrentLinkedQueue<>();

  BarrierWorkload(String name, RunContext run) {
    super(name, run);
  }

  @Override
  public void start(ClientProcess process) {
    Barrier barrier = new Barrier(process.etcd(), name);
    repeat(process, "holder", 2_000, worker -> control(worker, barrier));
    repeat(process, "waiter", 1_500, worker -> pass(worker, barrier));
  }

  private void control(Worker worker, Barrier barrier) {
    try {
      if (!hasFaults() || oneIn(6)) {
        barrier.release();
      } else if (oneIn(2)) {
        hold(worker, barrier::hold);
      } else {
        try (Lease lease = worker.etcd().leases().keep(run.ttl())) {
          hold(worker, () -> barrier.hold(lease));
          worker.idle(3_000);
        }
      }
      worker.succeeded();
    } catch (RequestException e) {
      worker.log("gets " + e);
    }
  }

  private void hold(Worker worker, BooleanSupplier hold) {
    long from = history.revision();
    holds.add(new Call(worker, hold.getAsBoolean(), from, run.operator().readRevision()));
  }

  private void pass(Worker worker, Barrier barrier) throws InterruptedException {
    long from = history.revision();
    worker.log("waits");
    if (oneIn(2)) {
      barrier.await();
    } else if (worker.attemptWithin(time -> barrier.await(time) ? Optional.of(true) : Optional.empty()).isEmpty()) {
      return;
    }
    worker.log("passes");
    passes.add(new Call(worker, true, from, run.operator().readRevision()));
    worker.succeeded();
  }

  @Override
  public void judge() {
    NavigableMap<Long, Map<String, KeyValue>> states = history.states(name);
    for (Call pass : passes) {
      boolean wasOpen = StoreHistory.between(states, pass.from, pass.to).contains(Map.<String, KeyValue>of());
      check(wasOpen, "closed", () -> pass + " has passed a barrier that was held all the time");
      count("checked");
      if (!states.floorEntry(pass.from).getValue().isEmpty()) {
        count("waits");
      }
    }
    for (Call hold : holds) {
      boolean wasHeld =
          StoreHistory.between(states, hold.from, hold.to).stream()
              .flatMap(state -> state.values().stream())
              .anyMatch(key -> !hold.result || key.createRevision() > hold.from);
      check(wasHeld, "hold", () -> hold + " does not match the history of the key");
    }
  }
}
