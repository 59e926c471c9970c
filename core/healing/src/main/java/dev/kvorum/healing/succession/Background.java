package dev.kvorum.healing.succession;

import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Clock;
import dev.kvorum.env.Loop;
import dev.kvorum.env.World;
import dev.kvorum.healing.join.StartupLinks;
import dev.kvorum.member.bootstrap.BackupAccess;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CompletableFuture;

/// Work on a thread of its own, so that a store which hangs does not keep the next command waiting. Thread-safe.
final class Background<T> {
  private final Clock clock;
  private final CompletableFuture<T> result = new CompletableFuture<>();
  private volatile String activity = "";
  private volatile long activeNanos;
  private volatile boolean isAbandoned;

  @FunctionalInterface
  interface Work<T> {
    /// @param progress fails when the work is abandoned
    T run(BackupAccess.Progress progress) throws IOException;
  }

  Background(World world, String name, Work<T> work) {
    this.clock = world.clock();
    this.activeNanos = clock.nanos();
    Loop thread = world.loops().loop(name, 1, () -> {}, result::completeExceptionally);
    thread.execute(
        () -> {
          try {
            result.complete(work.run(this::report));
          } catch (IOException | RuntimeException e) {
            result.completeExceptionally(e);
          }
        });
    thread.stop();
  }

  private void report(String current) throws IOException {
    if (isAbandoned) {
      throw new InterruptedIOException("nobody waits for the result");
    }
    activity = current;
    activeNanos = clock.nanos();
  }

  String activity() {
    return activity;
  }

  /// The time since the work has last reported progress.
  long silentNanos() {
    return clock.nanos() - activeNanos;
  }

  /// @return whether the work has ended
  boolean await(StartupLinks links, long timeoutNanos) throws InterruptedIOException {
    links.await(result, timeoutNanos);
    return result.isDone();
  }

  void abandon() {
    isAbandoned = true;
  }

  /// @throws IOException what the work has thrown, or that it has not ended
  T result() throws IOException {
    return switch (result.state()) {
      case SUCCESS -> result.resultNow();
      case RUNNING, CANCELLED -> throw new IOException("the store does not answer");
      case FAILED ->
          throw switch (result.exceptionNow()) {
            case EtcdException refusal -> throw refusal;
            case IOException failure -> failure;
            case Throwable other -> new IOException(other);
          };
    };
  }
}
