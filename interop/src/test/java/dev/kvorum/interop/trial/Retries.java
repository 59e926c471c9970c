package dev.kvorum.interop.trial;

import dev.kvorum.client.RequestException;
import dev.kvorum.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Requests of the Java client that can be repeated safely.
final class Retries {
  /// Longer than a fault and the recovery from it.
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private Retries() {}

  /// @throws Await.Timeout if all attempts fail
  static <T> T untilAnswered(String what, Supplier<T> request) {
    List<T> results = new ArrayList<>();
    String[] error = {""};
    Await.slowly(
        () -> what + "; the last error: " + error[0],
        LIMIT,
        () -> {
          try {
            return results.add(request.get());
          } catch (RequestException e) {
            error[0] = e.toString();
            return false;
          }
        });
    return results.getFirst();
  }
}
