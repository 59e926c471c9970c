package dev.kvorum.env;

import java.io.IOException;
import java.util.Optional;

/// What needs Linux's own system calls. The module `env-linux` implements it, and is optional at run time.
public interface Linux {
  /// The machine's file system, with the locks of Go programs, `fallocate` and `mmap`.
  Disk disk();

  /// A [MemoryDisk] whose mappings have the same class as those of [#disk]. A warm-up on it leaves the JIT compiler
  /// with the type profile of a real member.
  ///
  /// @param mapBytesMax how far a mapping reaches into its file; each mapping takes this much native memory
  Disk warmUpDisk(long mapBytesMax);

  /// Keeps every page of this process in memory after its first use.
  ///
  /// @throws IOException when the system's limit (`ulimit -l`) does not allow it
  void lockMemory() throws IOException;

  /// The implementation, if this is Linux on amd64 or arm64, Java is 25 or newer, and `env-linux` is on the class path.
  /// Its first use makes the JVM print a warning, unless native access is enabled.
  static Optional<Linux> find() {
    String architecture = System.getProperty("os.arch");
    if (Runtime.version().feature() < 25
        || !"Linux".equals(System.getProperty("os.name"))
        || !("amd64".equals(architecture) || "aarch64".equals(architecture))) {
      return Optional.empty();
    }
    try {
      String name = Linux.class.getPackageName() + ".linux.NativeLinux";
      return Optional.of((Linux) Class.forName(name).getConstructor().newInstance());
    } catch (ClassNotFoundException absent) {
      return Optional.empty();
    } catch (ReflectiveOperationException e) {
      throw new InvariantViolation("the module env-linux does not match the module env", e);
    }
  }

  /// As [#find], for programs that must not run without it.
  ///
  /// @throws IllegalStateException when it is not available
  static Linux require() {
    Optional<Linux> linux = find();
    if (linux.isEmpty()) {
      throw new IllegalStateException(
          "this needs Linux on amd64 or arm64, Java 25 or newer, and dev.kvorum:env-linux on the class path");
    }
    return linux.get();
  }
}
