package dev.kvorum.backup.ship;

import dev.kvorum.env.Loop;
import dev.kvorum.member.MemberView;
import java.io.IOException;
import java.util.concurrent.Executor;

/// A thread that may wait for the store. No failure of its work stops the member.
final class StoreLoop {
  private final Loop loop;
  private final Executor home;
  private final BackupStatus status;

  @FunctionalInterface
  interface Work {
    /// @return what the apply loop does next
    Runnable run() throws IOException;
  }

  @FunctionalInterface
  interface Action {
    void run() throws IOException;
  }

  StoreLoop(String name, MemberView local, BackupStatus status) {
    this.loop = local.world().loops().loop(name, Integer.MAX_VALUE, () -> {}, bug -> status.failed("run", bug));
    this.home = local.loop();
    this.status = status;
  }

  /// Any thread.
  ///
  /// @param task for the log
  /// @param failed runs on the apply loop
  void submit(String task, Work work, Runnable failed) {
    loop.execute(
        () -> {
          try {
            home.execute(work.run());
          } catch (IOException | RuntimeException e) {
            status.failed(task, e);
            home.execute(failed);
          }
        });
  }

  /// The same for work without a result. `ended` runs in either case.
  void attempt(String task, Action action, Runnable ended) {
    Work work =
        () -> {
          action.run();
          status.succeeded(task);
          return ended;
        };
    submit(task, work, ended);
  }

  /// A thread that the store still blocks after the timeout is left to end by itself.
  ///
  /// @return whether it has ended
  boolean stop(long timeoutNanos) throws InterruptedException {
    loop.stop();
    return loop.awaitStopped(timeoutNanos);
  }
}
