package dev.kvorum.bench;

import java.io.IOException;
import java.time.Duration;

/// What clients put their load on: one server, or the members of a cluster.
interface Server extends AutoCloseable {
  double IDLE_CORES_MAX = 0.25;
  Duration IDLE_WAIT_MAX = Duration.ofMinutes(2);

  /// The side it is on, for output.
  String label();

  /// Where the clients connect to.
  int port();

  /// The same, with what clients need there.
  default Endpoint endpoint() {
    return Endpoint.plain(port());
  }

  /// From the start to the first healthy answer, the last time.
  double readySeconds();

  /// Starts it and waits for its first healthy answer.
  void start() throws IOException, InterruptedException;

  void restart() throws IOException, InterruptedException;

  boolean isAlive();

  /// Processor time up to now, in seconds, of all members together.
  double cpuSeconds() throws IOException;

  /// Waits until it has taken little processor time for the length of `window`.
  default void awaitIdle(Duration window) throws IOException, InterruptedException {
    for (long left = IDLE_WAIT_MAX.dividedBy(window); left > 0; left--) {
      double before = cpuSeconds();
      Thread.sleep(window);
      if ((cpuSeconds() - before) * 1000 / window.toMillis() <= IDLE_CORES_MAX) {
        return;
      }
    }
    System.out.printf("  %-5s is still busy, which can distort the next figures%n", label());
  }

  /// Of the member alone that the clients connect to.
  double leaderCpuSeconds() throws IOException;

  /// Resident memory, of all members together.
  long residentBytes() throws IOException;

  /// The last of what it said.
  String logTail();

  @Override
  void close();
}
