package dev.kvorum.member.call;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/// A response that is produced in steps, at the pace of the client. Steps run on workers, one at a time, until [#end].
public final class PacedAnswer {
  private final Executor workers;
  private final Runnable step;
  private final BooleanSupplier isDue;
  private final Runnable refused;
  private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.RESTING);

  private enum Phase {
    RESTING,
    STEPPING,
    ENDED
  }

  /// @param step produces what the client accepts now, and calls [#end] after the last part
  /// @param isDue whether the next step may run at once; otherwise it waits for [#proceed]
  /// @param refused called instead of a step if no worker accepts it; must call [#end]
  public PacedAnswer(Executor workers, Runnable step, BooleanSupplier isDue, Runnable refused) {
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
    try {
      workers.execute(this::stepNow);
    } catch (RejectedExecutionException full) {
      refused.run();
    }
  }

  private void stepNow() {
    step.run();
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
