package dev.kvorum.interop.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.Callable;

/// Waits for a state that depends on other processes.
final class Polling {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private Polling() {}

  static <T> void awaitValue(T expected, Callable<T> read) throws Exception {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    T actual = read.call();
    while (!expected.equals(actual) && System.nanoTime() - deadline < 0) {
      Thread.sleep(10);
      actual = read.call();
    }
    assertThat(actual).isEqualTo(expected);
  }
}
