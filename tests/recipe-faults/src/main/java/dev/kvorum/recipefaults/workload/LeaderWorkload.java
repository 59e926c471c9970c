package dev.kvorum.recipefaults.workload;

import dev.kvorum.recipefaults.process.ClientProcess;
import dev.kvorum.recipes.HeldLock;
import dev.kvorum.recipes.LeaderSelector;
import dev.kvorum.recipes.LeaderTask;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/// `LeaderSelector`, with the rules of [HolderWorkload]. A task learns of a loss only by its interrupt, and some tasks
/// throw. Some leaderships are closed while their task runs, by the task or by another thread.
///
/// - `one-task`: the tasks of one selector do not overlap.
/// - `told`: `isHeld` is false when the task is interrupted.
final class LeaderWorkload extends HolderWorkload {
  LeaderWorkload(String name, RunContext run) {
    super(name, run, 1);
  }

  @Override
  public void start(ClientProcess process) {
    repeat(process, "candidate", 500, this::campaign);
  }

  private void campaign(Worker worker) {
    if (worker.hasRecovered()) {
      return;
    }
    AtomicInteger tasks = new AtomicInteger();
    AtomicBoolean hasRecovered = new AtomicBoolean();
    LeaderTask task =
        lock -> {
          check(tasks.incrementAndGet() == 1, "one-task", () -> worker + " runs two tasks");
          try {
            lead(worker, lock, hasRecovered);
          } finally {
            tasks.decrementAndGet();
          }
        };
    try (LeaderSelector selector = LeaderSelector.start(worker.etcd(), name, worker.toString(), run.ttl(), task)) {
      while (worker.staysOpen() && !worker.hasRecovered()) {
        worker.expect(hasRecovered.get(), () -> "has not led since the faults ended; " + selector.failure());
      }
      worker.awaitReportOfClosedClient(selector);
      worker.log("closes");
    }
  }

  private void lead(Worker worker, HeldLock lock, AtomicBoolean hasRecovered) throws Exception {
    boolean beganAfterFaults = !hasFaults();
    if (!beganAfterFaults && oneIn(8)) {
      closeDuringWork(worker, lock);
      return;
    }
    if (!write(worker, lock, false)) {
      new CompletableFuture<Void>().get(); // until the interrupt
    }
    check(!Thread.currentThread().isInterrupted() || !lock.isHeld(), "told", () -> worker + " is only interrupted");
    hasRecovered.set(beganAfterFaults);
    if (oneIn(8)) {
      throw new IOException("a task that throws");
    }
  }

  private void closeDuringWork(Worker worker, HeldLock lock) {
    long heldNanos = worker.process().scheduler().nanos();
    if (!lock.isHeld()) {
      return;
    }
    worker.log("closes its leadership");
    if (oneIn(2)) {
      lock.close();
    } else {
      worker.process().scheduler().run(lock::close);
    }
    worker.idle(1_000);
    checkNotRevoked(worker, lock, heldNanos);
    count("closed during work");
  }
}
