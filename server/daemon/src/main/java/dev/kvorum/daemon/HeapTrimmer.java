package dev.kvorum.daemon;

import java.util.concurrent.TimeUnit;

/// Keeps G1's heap close to the size of the live data (ADR 8).
///
/// G1 enlarges a heap that is far below its maximum whenever pauses take more than 1 % of the time, and shrinks it only
/// at the end of a marking cycle. A busy member with few keys would therefore grow until it reached the maximum. This
/// thread starts a cycle when the heap has grown. The cycle runs concurrently with the member.
final class HeapTrimmer {
  /// Set by the launcher together with `-XX:+ExplicitGCInvokesConcurrent`. Without that option, `System.gc()` is a
  /// full collection, which pauses the member.
  private static final String PROPERTY = "kvorum.heap.trim";

  private static final long CHECK_MILLIS = 1_000;
  private static final long GROWTH_BYTES_MIN = 8 << 20;

  /// The rest after a cycle, as a multiple of the cycle's duration.
  private static final int REST_FACTOR = 20;

  private long trimmedBytes;

  HeapTrimmer(long heapBytes) {
    this.trimmedBytes = heapBytes;
  }

  /// Starts the thread, if the launcher asked for it. It runs as long as the process.
  static void start() {
    if (Boolean.getBoolean(PROPERTY)) {
      Thread thread = new Thread(new HeapTrimmer(Runtime.getRuntime().totalMemory())::run, "heap-trimmer");
      thread.setDaemon(true);
      thread.start();
    }
  }

  private void run() {
    try {
      while (true) {
        Thread.sleep(CHECK_MILLIS);
        if (isDue(Runtime.getRuntime().totalMemory())) {
          long begun = System.nanoTime();
          System.gc();
          trimmedBytes = Runtime.getRuntime().totalMemory();
          TimeUnit.NANOSECONDS.sleep(REST_FACTOR * (System.nanoTime() - begun));
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Whether the heap is a quarter larger than its smallest size since the last cycle.
  boolean isDue(long heapBytes) {
    trimmedBytes = Math.min(trimmedBytes, heapBytes);
    return heapBytes - trimmedBytes >= Math.max(GROWTH_BYTES_MIN, trimmedBytes / 4);
  }
}
