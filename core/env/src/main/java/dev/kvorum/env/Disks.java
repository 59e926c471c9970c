package dev.kvorum.env;

import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.util.Optional;

/// Chooses between the two implementations of the machine's file system (ADR 15).
public final class Disks {
  private Disks() {}

  /// The Linux disk if it is [available][Linux#find] and native access is enabled for it, and otherwise the portable
  /// disk. The JVM prints no warning in either case.
  ///
  /// @throws UnsupportedOperationException on Windows
  public static Disk ofThisMachine() {
    Optional<Linux> linux = Linux.find();
    return linux.isPresent() && hasNativeAccess(linux.get().getClass().getModule()) ? linux.get().disk() : portable();
  }

  /// A disk that uses only the JDK's file API. Its locks are weaker: see [PortableDisk].
  ///
  /// @throws UnsupportedOperationException on Windows
  public static Disk portable() {
    requirePosix(FileSystems.getDefault());
    return new PortableDisk();
  }

  static void requirePosix(FileSystem files) {
    if (!files.supportedFileAttributeViews().contains("unix")) {
      throw new UnsupportedOperationException(
          "a data directory is not supported on Windows, where Java can neither sync a directory nor replace an open "
              + "file; keep the data in memory");
    }
  }

  /// By reflection, because the method is a preview API in Java 21.
  private static boolean hasNativeAccess(Module module) {
    try {
      return (Boolean) Module.class.getMethod("isNativeAccessEnabled").invoke(module);
    } catch (ReflectiveOperationException e) {
      throw new InvariantViolation("Module.isNativeAccessEnabled", e);
    }
  }
}
