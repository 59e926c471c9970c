package dev.kvorum.interop.trial;

import dev.kvorum.client.RequestException;
import dev.kvorum.testing.Await;
import io.grpc.StatusRuntimeException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Clients that repeat a step until they are closed. An exception of a client ends the trial. Each has a platform
/// thread, because busy virtual threads of stalled clients would delay it.
final class ClientThreads implements AutoCloseable {
  private static final Duration FAILED_PAUSE = Duration.ofMillis(100);
  private static final long CHECK_PAUSE_NANOS = 10_000_000;

  interface Step {
    void run() throws InterruptedException;
  }

  private final List<Thread> threads = new ArrayList<>();
  private final Map<String, AtomicLong> steps = new TreeMap<>();
  private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
  private volatile boolean isClosed;

  /// A request of the step may fail.
  ///
  /// @param kind names the steps in [#steps]
  /// @param pause from the beginning of one step to the next
  void repeat(String kind, Duration pause, Step step) {
    AtomicLong done = steps.computeIfAbsent(kind, _ -> new AtomicLong());
    repeatStrictly(
        kind,
        () -> {
          long nextNanos = System.nanoTime() + pause.toNanos();
          try {
            step.run();
            done.incrementAndGet();
          } catch (RequestException | StatusRuntimeException | UncheckedIOException _) {
            Await.pause(FAILED_PAUSE.toNanos());
          }
          Await.pause(nextNanos - System.nanoTime());
        });
  }

  /// The step handles its failed requests, and makes its own pause.
  void repeatStrictly(String kind, Step step) {
    threads.add(Thread.ofPlatform().daemon().name(kind).start(() -> run(step)));
  }

  private void run(Step step) {
    try {
      while (isOpen()) {
        step.run();
      }
    } catch (InterruptedException | RuntimeException | Error e) {
      failure.compareAndSet(null, e instanceof RuntimeException known ? known : new IllegalStateException(e));
    }
  }

  boolean isOpen() {
    return !isClosed;
  }

  /// Lets the clients go on for about that long, and repeats `check` meanwhile.
  static void goOn(long nanos, Runnable check) {
    for (long end = System.nanoTime() + nanos; System.nanoTime() - end < 0; Await.pause(CHECK_PAUSE_NANOS)) {
      check.run();
    }
  }

  /// The steps of each kind that have succeeded.
  Map<String, Long> steps() {
    Map<String, Long> counts = new TreeMap<>();
    steps.forEach((kind, done) -> counts.put(kind, done.get()));
    return counts;
  }

  /// Waits until a step of each kind has succeeded.
  void awaitProgress() {
    for (var before : steps().entrySet()) {
      Await.until(
          "the clients have more " + before.getKey(),
          () -> {
            requireNothingFound();
            return steps().getOrDefault(before.getKey(), 0L) > before.getValue();
          });
    }
  }

  /// @throws Finding.Found when a client has seen a broken promise
  void requireNothingFound() {
    RuntimeException first = failure.get();
    if (first != null) {
      throw first;
    }
  }

  /// Lets each client finish its step.
  void finish() {
    close();
    Await.until("the clients have ended", () -> threads.stream().noneMatch(Thread::isAlive));
    requireNothingFound();
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
