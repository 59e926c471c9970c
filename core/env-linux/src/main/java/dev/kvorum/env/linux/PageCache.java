package dev.kvorum.env.linux;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Tells which parts of a mapped file are in memory, without `mincore`.
///
/// That call is not in systemd's `@system-service`, so a unit's `SystemCallFilter=` may kill the process for it, and a
/// process cannot read its filter. The filters of container runtimes allow it.
final class PageCache {
  /// Whether this process is in a systemd unit and has a filter.
  static final boolean IS_NEEDED = System.getenv("INVOCATION_ID") != null && hasSystemCallFilter();

  /// Each page takes a system call, so a longer range counts as not in memory.
  private static final int PAGES_MAX = 16;

  private static final int O_CLOEXEC = 0x80000;
  private static final int O_NOATIME = 0x40000;

  /// Negative if it could not be opened, and then nothing counts as in memory.
  private final int descriptor;

  /// Opens the file of `descriptor` again, so that its reads do not write the time of access, which can wait for the
  /// disk. Only the file's owner may do that.
  PageCache(int descriptor) {
    try (Arena arena = Arena.ofConfined()) {
      long name = arena.allocateFrom("/proc/self/fd/" + descriptor).address();
      this.descriptor = Posix.call("open", name, O_CLOEXEC | O_NOATIME);
    }
  }

  private static boolean hasSystemCallFilter() {
    try {
      return Files.readString(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1).contains("\nSeccomp:\t2");
    } catch (IOException unknown) {
      return true;
    }
  }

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
