package dev.kvorum.env;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// The most recently read blocks of one file, at most 4 MiB. Direct-mapped. Thread-safe; a hit takes no lock.
final class BlockCache {
  /// A power of two.
  private static final int SLOTS = 1024;

  private record Block(long index, byte[] bytes) {}

  private final AtomicReferenceArray<@Nullable Block> slots = new AtomicReferenceArray<>(SLOTS);

  /// The number of calls of [#invalidate].
  private long version;

  private static int slot(long index) {
    return (int) index & (SLOTS - 1);
  }

  byte @Nullable [] get(long index) {
    Block block = slots.get(slot(index));
    return block != null && block.index == index ? block.bytes : null;
  }

  /// Call it before reading a block from the file, and pass the result to [#put].
  synchronized long version() {
    return version;
  }

  /// Does nothing if the file has changed since `versionBeforeRead`, because `bytes` may then be out of date.
  synchronized void put(long index, byte[] bytes, long versionBeforeRead) {
    if (version == versionBeforeRead) {
      slots.set(slot(index), new Block(index, bytes));
    }
  }

  /// Call it after the blocks `first` to `last`, inclusive, have changed in the file.
  synchronized void invalidate(long first, long last) {
    version++;
    for (long index = first; index <= last && index < first + SLOTS; index++) {
      Block block = slots.get(slot(index));
      if (block != null && block.index >= first && block.index <= last) {
        slots.set(slot(index), null);
      }
    }
  }
}
