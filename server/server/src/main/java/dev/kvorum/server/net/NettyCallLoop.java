package dev.kvorum.server.net;

import dev.kvorum.env.Cancellable;
import dev.kvorum.node.call.CallLoop;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// A connection's event loop, as the owner of its calls.
public record NettyCallLoop(EventExecutor loop) implements CallLoop {
  @Override
  public void execute(Runnable task) {
    loop.execute(task);
  }

  /// False while the thread has borrowed a member's loop: the work of a call must not run inside that loop's turn.
  @Override
  public boolean isCurrent() {
    return EventLoops.isCurrent(loop);
  }

  @Override
  public Cancellable schedule(long delayNanos, Runnable task) {
    Future<?> timer = loop.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    return () -> timer.cancel(false);
  }
}
