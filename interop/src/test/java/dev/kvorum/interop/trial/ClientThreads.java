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

/// Clients that repeat a step until they are closed. A request may fail. Any other exception ends the trial.
final class ClientThreads implements AutoCloseable {
  private static final Duration FAILED_PAUSE = Duration.ofMillis(100);

  interface Step {
    void run() throws InterruptedException;
  }

  private final List<Thread> threads = new ArrayList<>();
  private final Map<String, AtomicLong> steps = new TreeMap<>();
  private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
  private volatile boolean isClosed;

  /// @param kind names the steps in [#steps]
  /// @param pause from the beginning of one step to the next
  void repeat(String kind, Duration pause, Step step) {
    AtomicLong done = steps.computeIfAbsent(kind, _ -> new AtomicLong());
    threads.add(Thread.ofPlatform().daemon().name(kind).start(() -> run(pause, step, done)));
  }

  private void run(Duration pause, Step step, AtomicLong done) {
    while (!isClosed) {
      long nextNanos = System.nanoTime() + pause.toNanos();
      try {
        step.run();
        done.incrementAndGet();
      } catch (RequestException | StatusRuntimeException | UncheckedIOException _) {
        Await.pause(FAILED_PAUSE.toNanos());
      } catch (InterruptedException _) {
        return;
      } catch (RuntimeException e) {
        failure.compareAndSet(null, e);
        return;
      }
      Await.pause(nextNanos - System.nanoTime());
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
    steps()
        .forEach(
            (kind, before) ->
                Await.until(
                    "the clients have more " + kind,
                    () -> {
                      requireNothingFound();
                      return steps().getOrDefault(kind, 0L) > before;
                    }));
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
