package dev.kvorum.embed.network;

import dev.kvorum.server.net.EventLoops;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.CompletableFuture;

/// Holds the threads of client connections while their member is paused. These threads answer many reads by themselves,
/// without the member's loops. The owner synchronizes the calls, and resumes before it waits for the threads.
final class LoopPause {
  private final EventLoops loops;
  private CompletableFuture<Boolean> resumed = CompletableFuture.completedFuture(true);

  LoopPause(EventLoops loops) {
    this.loops = loops;
  }

  /// After a call with true, no thread reads or writes any more.
  void set(boolean paused) {
    if (!paused) {
      resumed.complete(true);
    } else if (resumed.isDone()) {
      CompletableFuture<Boolean> end = new CompletableFuture<>();
      resumed = end;
      for (EventExecutor loop : loops) {
        CompletableFuture<Boolean> held = new CompletableFuture<>();
        loop.execute(
            () -> {
              held.complete(true);
              end.join();
            });
        held.join();
      }
    }
  }
}
