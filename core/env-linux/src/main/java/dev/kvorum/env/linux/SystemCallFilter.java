package dev.kvorum.env.linux;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// A systemd unit's `SystemCallFilter=` kills the process for a call that it denies, and a process cannot read its
/// filter. The filters of container runtimes return an error instead.
final class SystemCallFilter {
  /// Whether this process is in a systemd unit and has a filter.
  static final boolean MAY_KILL = System.getenv("INVOCATION_ID") != null && hasFilter();

  private SystemCallFilter() {}

  private static boolean hasFilter() {
    try {
      return Files.readString(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1).contains("\nSeccomp:\t2");
    } catch (IOException unknown) {
      return true;
    }
  }
}
