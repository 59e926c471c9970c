package dev.kvorum.member.request;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// A response that is produced in steps, at the pace of the client. Steps run on workers, one at a time, until [#end].
public final class PacedAnswer {
  private final Workers workers;
  private final Runnable step;
  private final BooleanSupplier isDue;
  private final Consumer<EtcdException> refused;
  private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.RESTING);

  /// Runs either `step` on a worker, or `refuse` on any thread.
  @FunctionalInterface
  public interface Workers {
    void run(Runnable step, Consumer<EtcdException> refuse);

    static Workers of(Executor pool) {
      return (step, refuse) -> {
        try {
          pool.execute(step);
        } catch (RejectedExecutionException full) {
          refuse.accept(EtcdException.of(EtcdError.TOO_MANY_REQUESTS));
        }
      };
    }
  }

  private enum Phase {
    RESTING,
    STEPPING,
    ENDED
  }

  /// @param step produces what the client accepts now, and calls [#end] after the last part
  /// @param isDue whether the next step may run at once; otherwise it waits for [#proceed]
  /// @param refused called instead of a step if no worker accepts it; must call [#end]
  public PacedAnswer(Workers workers, Runnable step, BooleanSupplier isDue, Consumer<EtcdException> refused) {
    this.workers = workers;
    this.step = step;
    this.isDue = isDue;
    this.refused = refused;
  }

  /// The client has read some data, or has gone. Any thread.
  public void proceed() {
    if (!phase.compareAndSet(Phase.RESTING, Phase.STEPPING)) {
      return; // the running step checks again
    }
    workers.run(() -> runAndRest(step), refused);
  }

  /// Runs a short `task` on this thread in place of a step, unless a step is under way or the response has ended.
  public void runIfResting(Runnable task) {
    if (phase.compareAndSet(Phase.RESTING, Phase.STEPPING)) {
      runAndRest(task);
    }
  }

  private void runAndRest(Runnable task) {
    task.run();
    if (phase.compareAndSet(Phase.STEPPING, Phase.RESTING) && isDue.getAsBoolean()) {
      proceed();
    }
  }

  /// Call it from a step, or from `refused`.
  public void end() {
    phase.set(Phase.ENDED);
  }

  public boolean hasEnded() {
    return phase.get() == Phase.ENDED;
  }
}
