package dev.kvorum.env;

/// The number that the sizes of all thread pools and event loop groups are derived from.
///
/// A container with a memory limit and without a CPU limit sees all processors of its host. Each thread takes memory
/// for its stack and its buffers, so a small heap limits the number.
public final class Processors {
  private static final long HEAP_BYTES_EACH = 64L << 20;

  /// Even the smallest member works on a second request while a long one runs.
  private static final int LIMIT_MIN = 2;

  private Processors() {}

  /// How many processors this process keeps busy at most.
  public static int usable() {
    Runtime runtime = Runtime.getRuntime();
    return usable(runtime.availableProcessors(), runtime.maxMemory());
  }

  /// @param available the processors that the machine, the affinity mask and the cgroup allow
  public static int usable(int available, long heapBytes) {
    return (int) Math.min(available, Math.max(LIMIT_MIN, heapBytes / HEAP_BYTES_EACH));
  }
}
