package dev.kvorum.embed.member;

import dev.kvorum.embed.scheduling.ClusterScheduler;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/// What a test has done to a member's disk. The faults outlast a restart. Thread-safe.
public final class DiskFaults {
  private final ClusterScheduler scheduler;
  private volatile boolean isFull;
  private volatile long syncNanos;
  private volatile CompletableFuture<Boolean> delayEnd = new CompletableFuture<>();

  DiskFaults(ClusterScheduler scheduler) {
    this.scheduler = scheduler;
  }

  public void fill() {
    isFull = true;
  }

  public void slow(long nanosPerSync) {
    syncNanos = nanosPerSync;
  }

  /// Also ends the delay of the syncs that are under way.
  public synchronized void repair() {
    isFull = false;
    syncNanos = 0;
    CompletableFuture<Boolean> current = delayEnd;
    delayEnd = new CompletableFuture<>();
    current.complete(true);
  }

  boolean isFull() {
    return isFull;
  }

  void requireSpace(Path path) throws IOException {
    if (isFull) {
      throw new IOException(path + ": No space left on device");
    }
  }

  /// @param closed completes when the member needs the sync no more
  void delaySync(CompletableFuture<?> closed) throws InterruptedIOException {
    CompletableFuture<Boolean> repaired = delayEnd;
    long nanos = syncNanos;
    if (nanos > 0) {
      CompletableFuture<?> end = CompletableFuture.anyOf(repaired, closed);
      try {
        scheduler.delayTask(nanos, end);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted during a sync");
      } finally {
        end.cancel(false);
      }
    }
  }
}
