package dev.kvorum.env;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/// Reads Linux's list of file locks. It is the only way for the JDK to see a `flock`, which on Linux does not conflict
/// with a `fcntl` lock.
final class KernelLocks {
  private static final String LIST = "/proc/locks";

  private KernelLocks() {}

  /// Whether a process has a `flock` on `file` that excludes the wanted lock. False where there is no list. The list
  /// omits processes of other PID namespaces.
  static boolean isFlocked(Path file, boolean exclusive) {
    try {
      long device = (Long) Files.getAttribute(file, "unix:dev");
      long major = (device >>> 8 & 0xfff) | (device >>> 32 & 0xfffff000L);
      long minor = (device & 0xff) | (device >>> 12 & 0xffffff00L);
      String id =
          String.format(Locale.ROOT, " %02x:%02x:", major, minor)
              + Long.toUnsignedString((Long) Files.getAttribute(file, "unix:ino")) + " ";
      // Unlike a channel, this stream ignores an interrupt.
      try (FileInputStream list = new FileInputStream(LIST)) {
        // 1: FLOCK  ADVISORY  WRITE 9425 fe:00:9986087 0 EOF
        return new String(list.readAllBytes(), StandardCharsets.US_ASCII)
            .lines()
            .filter(line -> line.contains(": FLOCK ") && line.contains(id))
            .anyMatch(line -> exclusive || line.contains(" WRITE "));
      }
    } catch (IOException | UnsupportedOperationException notLinuxOrRenamed) {
      return false;
    }
  }
}
