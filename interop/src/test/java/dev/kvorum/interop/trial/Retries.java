package dev.kvorum.interop.trial;

import dev.kvorum.client.RequestException;
import dev.kvorum.sim.Finding;
import dev.kvorum.testing.Await;
import java.time.Duration;
import java.util.function.Supplier;

/// Requests of the Java client that can be repeated safely.
final class Retries {
  /// Longer than a fault and the recovery from it.
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private Retries() {}

  /// @throws Finding.Found if all attempts fail
  static <T> T untilAnswered(String what, Supplier<T> request) {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    while (true) {
      try {
        return request.get();
      } catch (RequestException e) {
        if (System.nanoTime() - deadline > 0) {
          throw new Finding.Found("serves", what + " has failed for " + LIMIT.toSeconds() + " s: " + e);
        }
        Await.pause(100_000_000);
      }
    }
  }
}
