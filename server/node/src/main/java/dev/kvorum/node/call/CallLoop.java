package dev.kvorum.node.call;

import dev.kvorum.env.Cancellable;
import java.util.concurrent.Executor;

/// The thread that owns a [Call]. For a network transport, it is the event loop of the connection.
public interface CallLoop extends Executor {
  boolean isCurrent();

  Cancellable schedule(long delayNanos, Runnable task);

  /// Runs `task` at once if the caller is on this loop, and queues it otherwise.
  default void dispatch(Runnable task) {
    if (isCurrent()) {
      task.run();
    } else {
      execute(task);
    }
  }
}
