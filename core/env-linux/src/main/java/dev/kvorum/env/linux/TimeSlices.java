package dev.kvorum.env.linux;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;

/// The time slices of threads. See [dev.kvorum.env.Linux#shortenTimeSlices], and `sched_setattr(2)`.
final class TimeSlices {
  /// Less than half of the kernel's smallest default.
  static final long SHORT_NANOS = 300_000;

  /// The C library has functions for these calls only since glibc 2.41.
  private static final int SCHED_SETATTR = "aarch64".equals(System.getProperty("os.arch")) ? 274 : 314;
  private static final int SCHED_GETATTR = SCHED_SETATTR + 1;

  /// The first version of `struct sched_attr`, and the offsets of two fields.
  private static final int ATTRIBUTES_BYTES = 48;
  private static final int POLICY_AT = 4;
  private static final int RUNTIME_AT = 24;

  private static final int SCHED_OTHER = 0;

  private TimeSlices() {}

  static void shorten(Predicate<String> threadNames) {
    if (SystemCallFilter.MAY_KILL) {
      return; // the call is in `@resources`, which hardened units deny
    }
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
      for (Path thread : threads) {
        if (threadNames.test(name(thread))) {
          shorten(Integer.parseInt(String.valueOf(thread.getFileName())));
        }
      }
    } catch (IOException noProc) {
      // the threads keep their slices
    }
  }

  /// Empty if the thread has ended.
  private static String name(Path thread) {
    try {
      return Files.readString(thread.resolve("comm"), StandardCharsets.ISO_8859_1).strip();
    } catch (IOException ended) {
      return "";
    }
  }

  /// Keeps the thread's other attributes, such as its nice value.
  private static void shorten(int threadId) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment attributes = attributes(threadId, arena);
      if (attributes.get(JAVA_INT, POLICY_AT) == SCHED_OTHER && attributes.get(JAVA_LONG, RUNTIME_AT) > SHORT_NANOS) {
        attributes.set(JAVA_LONG, RUNTIME_AT, SHORT_NANOS);
        Posix.call("syscall", SCHED_SETATTR, threadId, attributes.address(), 0);
      }
    }
  }

  /// The slice of the calling thread, or 0 if the kernel does not let a thread choose one.
  static long ownNanos() {
    try (Arena arena = Arena.ofConfined()) {
      return attributes(0, arena).get(JAVA_LONG, RUNTIME_AT);
    }
  }

  /// All zeros if the call fails.
  private static MemorySegment attributes(int threadId, Arena arena) {
    MemorySegment attributes = arena.allocate(ATTRIBUTES_BYTES, Long.BYTES);
    Posix.call("syscall", SCHED_GETATTR, threadId, attributes.address(), ATTRIBUTES_BYTES, 0);
    return attributes;
  }
}
