package dev.kvorum.daemon;

import java.util.concurrent.TimeUnit;

/// Keeps G1's heap close to the size of the live data (ADR 8).
///
/// G1 enlarges a heap that is far below its maximum whenever pauses take more than 1 % of the time, and shrinks it only
/// at the end of a marking cycle. A busy member with few keys would therefore grow until it reached the maximum, and a
/// member under light load would keep the heap of its busiest moment. This thread starts the cycles. They run
/// concurrently with the member.
final class HeapTrimmer {
  /// Set by the launcher together with `-XX:+ExplicitGCInvokesConcurrent`. Without that option, `System.gc()` is a
  /// full collection, which pauses the member.
  private static final String PROPERTY = "kvorum.heap.trim";

  private static final long CHECK_MILLIS = 1_000;
  private static final long GROWTH_BYTES_MIN = 8 << 20;

  /// The rest between two cycles of a growing heap, as a multiple of the last cycle's duration.
  private static final int REST_FACTOR = 20;

  /// The same for a heap that does not grow.
  private static final int LONG_REST_FACTOR = 500;

  /// Longer than the warm-up usually takes.
  private static final long LONG_REST_NANOS_MIN = TimeUnit.SECONDS.toNanos(15);

  private long smallestBytes;
  private long bytesBeforeCycle;
  private long cycleNanos;

  HeapTrimmer(long heapBytes) {
    this.smallestBytes = heapBytes;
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
    long restingSince = System.nanoTime();
    try {
      while (true) {
        Thread.sleep(CHECK_MILLIS);
        long heapBytes = Runtime.getRuntime().totalMemory();
        long begun = System.nanoTime();
        if (isDue(heapBytes, begun - restingSince)) {
          System.gc();
          restingSince = System.nanoTime();
          cycleEnded(heapBytes, Runtime.getRuntime().totalMemory(), restingSince - begun);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// A cycle is due after a rest if the heap is a quarter larger than its smallest size since the last cycle. After a
  /// long rest, it is due unless the last cycle found the heap at its present size.
  boolean isDue(long heapBytes, long restedNanos) {
    smallestBytes = Math.min(smallestBytes, heapBytes);
    if (heapBytes - smallestBytes >= Math.max(GROWTH_BYTES_MIN, smallestBytes / 4)) {
      return restedNanos >= REST_FACTOR * cycleNanos;
    }
    return heapBytes != bytesBeforeCycle && restedNanos >= Math.max(LONG_REST_NANOS_MIN, LONG_REST_FACTOR * cycleNanos);
  }

  void cycleEnded(long bytesBefore, long bytesAfter, long tookNanos) {
    bytesBeforeCycle = bytesBefore;
    smallestBytes = bytesAfter;
    cycleNanos = tookNanos;
  }
}
