package dev.kvorum.embed;

import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;

/// The memory that live objects hold.
final class Heap {
  private Heap() {}

  /// After a full collection. The serial collector leaves some dead objects in place in three full collections of four.
  static long objectBytes() {
    long least = Long.MAX_VALUE;
    for (int i = 0; i < 4; i++) {
      System.gc();
      least = Math.min(least, ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
    }
    return least;
  }

  /// A thread of the JDK frees a direct buffer some time after the collection that has found the buffer dead.
  static long directBytes() {
    return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
        .filter(pool -> pool.getName().equals("direct"))
        .mapToLong(BufferPoolMXBean::getMemoryUsed)
        .sum();
  }

  static long liveBytes() {
    return objectBytes() + directBytes();
  }
}
