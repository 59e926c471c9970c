package dev.kvorum.client;

import dev.kvorum.client.rpc.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/// The clock and the threads of a client. It is public for the embedded server, whose clients follow a manual clock and
/// end their threads with the server. Applications do not need it.
///
/// The default methods use daemon threads that all clients of the JVM share. All methods are thread-safe.
public interface Scheduler {
  /// The system's clock and the shared threads.
  Scheduler REAL =
      new Scheduler() {
        @Override
        public long nanos() {
          return System.nanoTime();
        }

        @Override
        public void after(long nanos, Runnable task) {
          Threads.runAfter(nanos, task);
        }

        @Override
        public void afterNonBlocking(long nanos, Runnable task) {
          Threads.runNonBlockingAfter(nanos, task);
        }
      };

  /// As [System#nanoTime].
  long nanos();

  /// For lease IDs and the pauses between retries. Only the calling thread may use the result.
  default RandomGenerator random() {
    return ThreadLocalRandom.current();
  }

  /// The end of a wait that begins now.
  default Deadline deadline(Duration timeout) {
    return new Deadline(this::nanos, System::nanoTime, timeout);
  }

  /// Runs `task` once that much time has gone by. The task may block.
  void after(long nanos, Runnable task);

  /// Like [#after], for a task that waits neither for a server nor for the application.
  default void afterNonBlocking(long nanos, Runnable task) {
    after(nanos, task);
  }

  /// Starts `task` now, on another thread. The task may block.
  default void run(Runnable task) {
    Threads.run(task);
  }

  /// Like [#run], for a task that waits neither for a server nor for the application.
  default void runNonBlocking(Runnable task) {
    Threads.runNonBlocking(task);
  }

  /// Completes the futures of [Keys#submit]. These can be very many, so the number of threads is limited.
  default Executor results() {
    return Threads.RESULTS;
  }

  /// Waits for the result of a request, which has a deadline on this scheduler's clock.
  ///
  /// @throws TimeoutException if that clock stands still, so that the deadline cannot pass
  default <T> T await(CompletableFuture<T> result) throws InterruptedException, ExecutionException, TimeoutException {
    return result.get();
  }

  /// Waits until that much time has gone by, or until `end` completes.
  default void pause(long nanos, CompletableFuture<?> end) throws InterruptedException {
    try {
      end.get(nanos, TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException over) {
      // both end the pause
    }
  }
}
