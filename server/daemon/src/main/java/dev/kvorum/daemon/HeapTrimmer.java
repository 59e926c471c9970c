package dev.kvorum.daemon;

import java.util.concurrent.TimeUnit;

/// Keeps G1's heap close to the size of the live data (ADR 8).
///
/// G1 enlarges a heap that is far below its maximum whenever pauses take more than 1 % of the time, and shrinks it only
/// at the end of a marking cycle. A busy member with few keys would therefore grow until it reached the maximum, and a
/// member under light load would keep the heap of its busiest moment. This thread starts the cycles. They run
/// concurrently with the member, but each has two pauses and leaves a small young generation. So a small heap is
/// trimmed only when the member is nearly idle.
final class HeapTrimmer {
  /// Set by the launcher together with `-XX:+ExplicitGCInvokesConcurrent`. Without that option, `System.gc()` is a
  /// full collection, which pauses the member.
  private static final String PROPERTY = "kvorum.heap.trim";

  private static final long CHECK_MILLIS = 1_000;

  /// The rest between two cycles of a growing heap, as a multiple of the last cycle's duration.
  private static final int REST_FACTOR = 20;

  /// The same for a heap that does not grow.
  private static final int LONG_REST_FACTOR = 500;

  private static final long LONG_REST_NANOS_MIN = TimeUnit.SECONDS.toNanos(10);

  /// A request allocates about 10 KB.
  private static final long IDLE_BYTES_PER_CHECK_MAX = 512 << 10;

  private final long initialBytes;
  private long smallestBytes;
  private long bytesBeforeCycle;
  private long cycleNanos;

  HeapTrimmer(long heapBytes) {
    this.initialBytes = heapBytes;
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
    long idleSince = restingSince;
    long usedBytes = 0;
    try {
      while (true) {
        Thread.sleep(CHECK_MILLIS);
        long heapBytes = Runtime.getRuntime().totalMemory();
        long begun = System.nanoTime();
        long usedBefore = usedBytes;
        usedBytes = heapBytes - Runtime.getRuntime().freeMemory();
        if (usedBytes - usedBefore > IDLE_BYTES_PER_CHECK_MAX) {
          idleSince = begun;
        }
        if (isDue(heapBytes, begun - restingSince, begun - idleSince)) {
          System.gc();
          restingSince = System.nanoTime();
          cycleEnded(heapBytes, Runtime.getRuntime().totalMemory(), restingSince - begun);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// A cycle is due after a rest if the heap is a quarter larger than its initial size, and than its smallest size
  /// since the last cycle. After a long rest, it is due for a large heap, and for an idle one that has grown,
  /// unless the last cycle found the heap at its present size.
  boolean isDue(long heapBytes, long restedNanos, long idleNanos) {
    smallestBytes = Math.min(smallestBytes, heapBytes);
    long baseBytes = Math.max(smallestBytes, initialBytes);
    if (heapBytes - baseBytes >= baseBytes / 4) {
      return restedNanos >= REST_FACTOR * cycleNanos;
    }
    return heapBytes != bytesBeforeCycle
        && restedNanos >= Math.max(LONG_REST_NANOS_MIN, LONG_REST_FACTOR * cycleNanos)
        && (heapBytes > 2 * initialBytes || (heapBytes > initialBytes && idleNanos >= LONG_REST_NANOS_MIN));
  }

  void cycleEnded(long bytesBefore, long bytesAfter, long tookNanos) {
    bytesBeforeCycle = bytesBefore;
    smallestBytes = bytesAfter;
    cycleNanos = tookNanos;
  }
}
