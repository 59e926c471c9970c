package dev.kvorum.embed.member;

import dev.kvorum.embed.scheduling.ClusterScheduler;
import dev.kvorum.env.FaultyDisk;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/// What a test has done to a member's disk. The faults outlast a restart. Thread-safe.
public final class DiskFaults implements FaultyDisk.Faults {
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

  @Override
  public long freeBytes(long actualBytes) {
    return isFull ? 0 : actualBytes;
  }

  @Override
  public void requireSpace(Path path) throws IOException {
    if (isFull) {
      throw new IOException(path + ": No space left on device");
    }
  }

  @Override
  public void beforeSync(Path file, CompletableFuture<?> frozen) throws InterruptedIOException {
    CompletableFuture<Boolean> repaired = delayEnd;
    long nanos = syncNanos;
    if (nanos > 0) {
      CompletableFuture<?> end = CompletableFuture.anyOf(repaired, frozen);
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
