package dev.kvorum.env.linux;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/// Sets the length of a thread's time slices, which Linux accepts without privileges, and follows since 6.12.
final class TimeSlices {
  /// Older C libraries have no functions for these system calls.
  private static final int SCHED_SETATTR = "aarch64".equals(System.getProperty("os.arch")) ? 274 : 314;
  private static final int SCHED_GETATTR = SCHED_SETATTR + 1;
  private static final int SCHED_OTHER = 0;

  /// The first version of `struct sched_attr`.
  private static final int ATTRIBUTES_BYTES = 48;
  private static final int POLICY_AT = 4;
  private static final int RUNTIME_AT = 24;

  private TimeSlices() {}

  /// See [dev.kvorum.env.Linux#setTimeSlice].
  static void set(int threadId, long nanos) {
    if (SystemCallFilter.MAY_KILL) {
      return;
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment attributes = arena.allocate(ATTRIBUTES_BYTES, Long.BYTES);
      if (Posix.call("syscall", SCHED_GETATTR, threadId, attributes.address(), ATTRIBUTES_BYTES, 0) == 0
          && attributes.get(JAVA_INT, POLICY_AT) == SCHED_OTHER) {
        attributes.set(JAVA_LONG, RUNTIME_AT, nanos);
        Posix.call("syscall", SCHED_SETATTR, threadId, attributes.address(), 0);
      }
    }
  }
}
