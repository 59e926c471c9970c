package dev.kvorum.server.abandon;

import dev.kvorum.env.Loop;
import dev.kvorum.env.Loops;
import dev.kvorum.env.ThreadLoops;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// The threads of one member. A test can stall each loop, and the pools, until [#release].
final class StallingLoops implements Loops {
  private static final Loops THREADS = new ThreadLoops(2);

  private final Map<String, Loop> byName = new ConcurrentHashMap<>();
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private volatile boolean arePoolsStalled;

  @Override
  public Loop loop(String name, int inboxMax, Runnable afterBatch, Consumer<Throwable> onFailure) {
    Loop loop = THREADS.loop(name, inboxMax, afterBatch, onFailure);
    byName.put(name, loop);
    return loop;
  }

  /// Also hashes the passwords.
  @Override
  public Executor workers() {
    return task -> {
      if (arePoolsStalled) {
        released.thenRunAsync(task, THREADS.workers());
      } else {
        THREADS.workers().execute(task);
      }
    };
  }

  @Override
  public int parallelism() {
    return THREADS.parallelism();
  }

  void stall(String name) {
    CompletableFuture<Boolean> stalled = new CompletableFuture<>();
    Objects.requireNonNull(byName.get(name))
        .execute(
            () -> {
              stalled.complete(true);
              released.join();
            });
    stalled.join();
  }

  /// Waits until the loop has run the tasks that it has now, and what it does after a batch.
  void awaitBatch(String name) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    Loop loop = Objects.requireNonNull(byName.get(name));
    // A timer can run before the end of the same batch. A task that a timer adds belongs to the next batch.
    loop.schedule(0, () -> loop.execute(() -> done.complete(true)));
    done.join();
  }

  void stallPools() {
    arePoolsStalled = true;
  }

  void release() {
    arePoolsStalled = false;
    released.complete(true);
  }
}
