package dev.kvorum.member.request;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import java.util.function.Consumer;

/// A request that goes on at its caller's home after a wait. Call either [#run] or [#refuse], once, on any thread.
public class WaitingTask extends Wait {
  private final Runnable task;
  private final Consumer<EtcdException> refused;

  /// @param refused runs at the caller's home, too
  public WaitingTask(Caller caller, Runnable task, Consumer<EtcdException> refused) {
    super(caller);
    this.task = task;
    this.refused = refused;
  }

  /// If the request has ended by the time of its turn, it is refused instead.
  public final void run() {
    caller().home().execute(this::runNow);
  }

  private void runNow() {
    try {
      if (caller().hasEnded()) {
        refused.accept(EtcdException.of(EtcdError.CONTEXT_CANCELED));
      } else {
        task.run();
      }
    } finally {
      release();
    }
  }

  @Override
  public final void refuse(EtcdException why) {
    release(); // first, because the home may have stopped
    caller().home().execute(() -> refused.accept(why));
  }
}
