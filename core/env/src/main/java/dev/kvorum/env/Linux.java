package dev.kvorum.env;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// What needs Linux's own system calls. The module `env-linux` implements it, and is optional at run time.
/// Programs reach that module only through [#find], and do without it what the JDK alone allows (ADR 15).
public interface Linux {
  /// A socket that sends to one receiver.
  interface Datagrams extends AutoCloseable {
    /// Waits while the receiver's queue is full.
    void send(byte[] datagram) throws IOException;

    @Override
    void close();
  }

  /// A C function that takes a pointer, an array of 16-bit numbers and the array's length.
  @FunctionalInterface
  interface ArrayFunction {
    int call(long pointer, short[] array);
  }

  /// The machine's file system, with the locks of Go programs, `fallocate` and `mmap`.
  Disk disk();

  /// Keeps every page of this process in memory after its first use.
  ///
  /// @throws IOException when the system's limit (`ulimit -l`) does not allow it
  void lockMemory() throws IOException;

  /// Sets how long a thread of this process runs before its turn ends. Does nothing where the system refuses that, or
  /// if the thread has a scheduling policy other than the default.
  void setTimeSlice(int threadId, long nanos);

  /// Gives a signal its default action. The JVM refuses to change a signal that the parent process has ignored.
  void restoreSignal(int number);

  /// Ends this process by a signal whose default action does so. Returns if the signal is blocked, and in process 1.
  void dieOf(int signalNumber);

  /// Starts a program as Go does, with `/dev/null` as its stdin, and with the stdout and stderr of this process. All
  /// text is [NativeText].
  ///
  /// @param arguments beginning with the program's name
  /// @param environment entries of the form `NAME=value`
  /// @param descriptors the descriptors above 2 that stay open in the child
  /// @throws IOException with the system's reason as its message, such as `permission denied`
  ChildProcess start(String file, List<String> arguments, List<String> environment, Set<Integer> descriptors)
      throws IOException;

  /// Opens a datagram socket of the Unix family, as systemd's journal and its notifications need.
  ///
  /// @param path of the receiver; begins with `@` in the abstract namespace
  Datagrams sendTo(String path) throws IOException;

  /// Finds a function in the symbol table of a JNI library, which need not export it. The library stays loaded.
  ///
  /// @throws IOException if the file cannot be loaded, or has no such symbol
  ArrayFunction findFunction(Path library, String name) throws IOException;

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
}
