package dev.kvorum.daemon;

import dev.kvorum.server.metrics.ProcessMetrics;
import dev.kvorum.server.net.Connections;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Warns while file descriptors run short, before clients have to wait for them.
public final class Descriptors {
  private static final Logger LOG = LoggerFactory.getLogger(Descriptors.class);

  /// Seldom: to count them is to list them.
  private static final Duration EVERY = Duration.ofMinutes(1);

  private Descriptors() {}

  /// Refuses, as etcd does, a limit that leaves no descriptors for clients.
  static void requireEnough() throws IOException {
    long limit = ProcessMetrics.maxFiles();
    if (limit > 0 && limit <= Connections.DESCRIPTORS_KEPT) {
      throw new IOException(
          "file descriptor limit of etcd process is too low; please set higher: it is " + limit + ", and clients get"
              + " only what exceeds " + Connections.DESCRIPTORS_KEPT);
    }
  }

  /// From now until the process ends.
  public static void watch() {
    Thread.ofPlatform().daemon().name("descriptors").start(Descriptors::keepLooking);
  }

  private static void keepLooking() {
    try {
      while (true) {
        Thread.sleep(EVERY);
        look(ProcessMetrics.openFiles(), ProcessMetrics.maxFiles());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// @param limit 0 when it is not known
  private static void look(long used, long limit) {
    if (limit > 0 && used >= limit / 5 * 4) {
      LOG.atWarn().addKeyValue("used", used).addKeyValue("limit", limit).log("80% of file descriptors are used");
    }
  }
}
