package dev.kvorum.embed;

import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;

/// The memory that live objects hold.
final class Heap {
  private Heap() {}

  /// After a full collection, with direct buffers. The serial collector leaves some dead objects in place in three full
  /// collections of four.
  static long liveBytes() {
    long least = Long.MAX_VALUE;
    for (int i = 0; i < 4; i++) {
      System.gc();
      long bytes = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
      for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
        bytes += pool.getName().equals("direct") ? pool.getMemoryUsed() : 0;
      }
      least = Math.min(least, bytes);
    }
    return least;
  }
}
