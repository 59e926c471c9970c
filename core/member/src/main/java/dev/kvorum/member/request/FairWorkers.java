package dev.kvorum.member.request;

import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Loops;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Runs the long reads of clients on the workers, in a fair order. They never take all threads of the pool, so the
/// member's own tasks and an operator's calls do not wait for them. Any thread.
public final class FairWorkers {
  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final PacedAnswer.Workers pool;
  private final FairSlots slots;

  public FairWorkers(Fairness fairness, Loops loops, int waitingMax) {
    this.pool = PacedAnswer.Workers.of(loops.workers());
    this.slots = new FairSlots(fairness, Resource.WORKERS, loops::parallelism, waitingMax);
  }

  /// Runs either `task` on a worker, or `refuse` on any thread.
  public void run(
      Caller caller, long estimateNanos, BooleanSupplier isCancelled, Runnable task, Consumer<EtcdException> refuse) {
    slots.submit(caller, estimateNanos, new Task(pool, isCancelled, task, refuse));
  }

  /// For the steps of a response. They are never dropped, because a step also ends a cancelled response.
  public PacedAnswer.Workers forSteps(Caller caller) {
    return (step, refuse) -> run(caller, STEP_NANOS, () -> false, step, refuse);
  }

  private record Task(
      PacedAnswer.Workers pool, BooleanSupplier cancelled, Runnable task, Consumer<EtcdException> refused)
      implements FairSlots.Job {
    @Override
    public void begin(Runnable end) {
      pool.run(
          () -> runThen(end),
          why -> {
            end.run();
            refused.accept(why);
          });
    }

    private void runThen(Runnable end) {
      try {
        task.run();
      } finally {
        end.run();
      }
    }

    @Override
    public void refuse(EtcdException why) {
      refused.accept(why);
    }

    @Override
    public boolean isCancelled() {
      return cancelled.getAsBoolean();
    }
  }
}
