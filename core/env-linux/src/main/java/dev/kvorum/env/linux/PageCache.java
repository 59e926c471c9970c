package dev.kvorum.env.linux;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/// Reads parts of a mapped file into memory, and tells which parts are there. Any thread.
final class PageCache {
  /// Each page takes a system call, so a longer range counts as not in memory.
  private static final int PAGES_MAX = 16;

  /// Receives the bytes of all loads. Nothing reads it. Page faults are left to read the rest of a longer range.
  private static final MemorySegment DISCARDED = Arena.global().allocate(128 << 10);

  private static final int O_CLOEXEC = 0x80000;
  private static final int O_NOATIME = 0x40000;

  /// Negative if it could not be opened, and then nothing is loaded or counts as in memory.
  private final int descriptor;

  /// Opens the file of `descriptor` again, so that its reads do not write the time of access, which can wait for the
  /// disk. Only the file's owner may do that.
  PageCache(int descriptor) {
    try (Arena arena = Arena.ofConfined()) {
      long name = arena.allocateFrom("/proc/self/fd/" + descriptor).address();
      this.descriptor = Posix.call("open", name, O_CLOEXEC | O_NOATIME);
    }
  }

  /// Ignores a failure, because the access through the mapping then reports it.
  void load(long position, long length) {
    Posix.read(descriptor, DISCARDED.asSlice(0, Math.min(length, DISCARDED.byteSize())), position);
  }

  /// Replaces `mincore`, which is not in systemd's `@system-service`, so that a [SystemCallFilter] may deny it.
  boolean holds(long firstPage, long lastPage) {
    for (long page = firstPage; page <= lastPage; page++) {
      if (lastPage - firstPage >= PAGES_MAX || !Posix.isCached(descriptor, page * Posix.PAGE_BYTES)) {
        return false;
      }
    }
    return true;
  }

  void close() {
    if (descriptor >= 0) {
      Posix.close(descriptor);
    }
  }
}
