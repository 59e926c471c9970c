package dev.kvorum.member.call;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/// An answer that is made in steps, as fast as its peer reads: on workers, never two at a time, and none after the end.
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

  /// @param step does what the peer takes now, and calls [#end] when that was all
  /// @param isDue whether the next may follow at once; else it waits for [#proceed]
  /// @param refused called instead of a step that no worker takes; has to call [#end]
  public PacedAnswer(Executor workers, Runnable step, BooleanSupplier isDue, Runnable refused) {
    this.workers = workers;
    this.step = step;
    this.isDue = isDue;
    this.refused = refused;
  }

  /// The peer reads, or is gone. Any thread.
  public void proceed() {
    if (!phase.compareAndSet(Phase.RESTING, Phase.STEPPING)) {
      return; // whoever steps looks again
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

  /// From a step, or instead of one.
  public void end() {
    phase.set(Phase.ENDED);
  }

  public boolean hasEnded() {
    return phase.get() == Phase.ENDED;
  }
}
