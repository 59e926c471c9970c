package dev.kvorum.env;

import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.util.Optional;

/// Chooses between the two implementations of the machine's file system (ADR 15).
public final class Disks {
  private Disks() {}

  /// The Linux disk if it is [available][Linux#find] and native access is enabled for it, and otherwise the portable
  /// disk. The JVM prints no warning in either case.
  public static Disk ofThisMachine() {
    Optional<Linux> linux = Linux.find();
    return linux.isPresent() && hasNativeAccess(linux.get().getClass().getModule()) ? linux.get().disk() : portable();
  }

  /// The Linux disk if it is [available][Linux#find], and otherwise the portable disk. The server and the tools prefer
  /// the JVM's warning about native access to weaker locks.
  public static Disk preferLinux() {
    Optional<Linux> linux = Linux.find();
    return linux.isPresent() ? linux.get().disk() : portable();
  }

  /// A disk that uses only the JDK's file API. Its locks are weaker: see [PortableDisk] and [WindowsDisk].
  public static Disk portable() {
    return Platform.IS_WINDOWS ? new WindowsDisk() : new PortableDisk();
  }

  /// As [#ofThisMachine], for a library, which has no start-up log in which to warn of a disk for development.
  ///
  /// @throws UnsupportedOperationException on Windows
  public static Disk durable() {
    requirePosix(FileSystems.getDefault());
    return ofThisMachine();
  }

  static void requirePosix(FileSystem files) {
    if (!files.supportedFileAttributeViews().contains("unix")) {
      throw new UnsupportedOperationException(
          "a data directory is not supported on Windows, where Java cannot sync a directory; keep the data in memory");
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
