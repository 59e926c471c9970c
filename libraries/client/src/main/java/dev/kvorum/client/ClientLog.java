package dev.kvorum.client;

import dev.kvorum.client.rpc.LogText;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A rate-limited log. Thread-safe. Messages are written on another thread, because a log handler can block. The
/// logging framework is not loaded before the first message.
final class ClientLog {
  /// Of each [Topic].
  static final int MESSAGES_PER_MINUTE = 10;

  /// Each topic has its own rate limit, so that many retries do not hide a lost lease.
  enum Topic {
    CONNECTION_LOST(Level.WARNING),
    CONNECTION_REGAINED(Level.INFO),
    RETRY(Level.DEBUG),
    LEASE_IN_DOUBT(Level.WARNING),
    LEASE_RENEWED(Level.INFO),
    LEASE_LOST(Level.WARNING),
    LISTENER(Level.WARNING);

    private final Level level;

    Topic(Level level) {
      this.level = level;
    }
  }

  private final Scheduler scheduler;
  private final EventQueue queue;
  /// The messages of each topic in its current minute. Guarded by this.
  private final Map<Topic, Long> counts = new HashMap<>();

  ClientLog(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.queue = new EventQueue(scheduler, dropped -> {}, failure -> {}); // a broken log cannot be logged
  }

  synchronized void add(Topic topic, String message, @Nullable Throwable thrown) {
    long count = counts.merge(topic, 1L, Long::sum);
    if (count == 1) {
      scheduler.afterNonBlocking(TimeUnit.MINUTES.toNanos(1), () -> endMinute(topic, message));
    }
    if (count <= MESSAGES_PER_MINUTE) {
      write(topic, message, thrown);
    }
  }

  private synchronized void endMinute(Topic topic, String first) {
    long omitted = Objects.requireNonNull(counts.remove(topic)) - MESSAGES_PER_MINUTE;
    if (omitted > 0) {
      write(topic, "omitted " + omitted + " messages in the last minute that were similar to: " + first, null);
    }
  }

  private void write(Topic topic, String message, @Nullable Throwable thrown) {
    queue.add(() -> writeNow(topic.level, message, thrown));
  }

  /// For a rare message, on a thread that may block.
  static void writeNow(Level level, String message, @Nullable Throwable thrown) {
    System.getLogger(Etcd.class.getPackageName()).log(level, LogText.printable(message), thrown);
  }
}
