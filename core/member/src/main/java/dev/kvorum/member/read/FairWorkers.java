package dev.kvorum.member.read;

import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Loops;
import dev.kvorum.member.request.BackgroundPace;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.FairSlots;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.PacedAnswer;
import dev.kvorum.member.request.Resource;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Runs the long reads of clients on the workers, in a fair order. They never take all threads of the pool, so the
/// member's own tasks and an operator's calls do not wait for them. Any thread.
public final class FairWorkers {
  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final PacedAnswer.Workers pool;
  private final FairSlots slots;
  private final BackgroundPace background;

  public FairWorkers(Fairness fairness, Loops loops, int waitingMax) {
    this.pool = PacedAnswer.Workers.of(loops.workers());
    this.slots = new FairSlots(fairness, Resource.WORKERS, loops::parallelism, waitingMax);
    this.background = fairness.background();
  }

  /// Runs either `task` on a worker, or `refuse` on any thread.
  public void run(Caller caller, long estimateNanos, Runnable task, Consumer<EtcdException> refuse) {
    slots.submit(caller, 1, estimateNanos, end -> begin(caller.lifetime(), task, refuse, end), refuse);
  }

  /// For the steps of a response.
  public PacedAnswer.Workers forSteps(Caller caller) {
    return (step, refuse) -> run(caller, STEP_NANOS, step, refuse);
  }

  private void begin(Lifetime lifetime, Runnable task, Consumer<EtcdException> refuse, Runnable end) {
    lifetime.hold();
    background.beginWait();
    Consumer<Runnable> runAndEnd =
        work -> {
          try {
            work.run();
          } finally {
            background.endWaits(1);
            lifetime.release();
            end.run();
          }
        };
    pool.run(() -> runAndEnd.accept(task), why -> runAndEnd.accept(() -> refuse.accept(why)));
  }
}
