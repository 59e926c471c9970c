package dev.kvorum.env;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Makes loops: the only source of threads below `server`.
public interface Loops {
  /// A new, running loop.
  ///
  /// @param name for thread dumps and messages
  /// @param inboxMax how many offered tasks may wait
  /// @param afterBatch runs on the loop whenever its inbox has been drained, before it sleeps: where a loop does once
  ///     for many tasks what would cost too much for each (one Ready, one write, one sync)
  /// @param onFailure hears, on the loop's own thread, what a task or `afterBatch` threw; the loop has ended by then
  Loop loop(String name, int inboxMax, Runnable afterBatch, Consumer<Throwable> onFailure);

  /// The same, with loops that are never borrowed.
  default Loops withoutBorrowing() {
    return this;
  }

  /// Blocks the calling loop, whose work cannot be cut into tasks. Does nothing where loops can share a thread.
  default void pause(long nanos) {}

  /// A bounded pool for long reads that own nothing (large ranges, watch catch-up, hashing). Order is not kept.
  Executor workers();

  /// How many long reads should run at the same time. The pool has [#workerThreads] for that, so that other tasks find
  /// a free one.
  int parallelism();

  static int workerThreads(int parallelism) {
    return 2 * parallelism + 1;
  }
}
