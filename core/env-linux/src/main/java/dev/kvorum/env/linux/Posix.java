package dev.kvorum.env.linux;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import dev.kvorum.env.InvariantViolation;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.OptionalLong;

/// The few system calls the JDK does not offer: locks that Go's programs respect, maps past the end of a file, reserved
/// blocks, and signals as a process that is no JVM has them. Numbers are Linux's, the same on amd64 and arm64.
public final class Posix {
  private static final int O_RDONLY = 0;
  private static final int O_RDWR = 2;
  private static final int O_CLOEXEC = 0x80000;
  private static final int LOCK_SH = 1;
  private static final int LOCK_EX = 2;
  private static final int LOCK_NB = 4;
  private static final int LOCK_UN = 8;
  private static final int F_OFD_SETLK = 37;
  private static final short F_RDLCK = 0;
  private static final short F_WRLCK = 1;
  private static final int PROT_READ = 1;
  private static final int MAP_SHARED = 1;
  private static final int RWF_NOWAIT = 8;
  private static final int SEEK_DATA = 3;
  private static final int SEEK_HOLE = 4;
  private static final int EINTR = 4;
  private static final int ENXIO = 6;
  private static final int EAGAIN = 11;
  private static final int EACCES = 13;
  private static final int ENOMEM = 12;
  private static final int MCL_CURRENT = 1;
  private static final int MCL_FUTURE = 2;
  private static final int MCL_ONFAULT = 4;
  private static final int RLIMIT_AS = 9;
  private static final int REASON_BYTES_MAX = 256;
  private static final int AT_SYMLINK_NOFOLLOW = 0x100;
  private static final int ROOT = 0;
  private static final int EOPNOTSUPP = 95;

  /// One shape for every function, since linking each further one costs a starting member 20 to 30 ms of processor time:
  /// six registers, of which a function reads those it knows, and a result of which the lower half counts where the
  /// function returns an int. On amd64 and arm64 Linux passes all of these calls' arguments so, variable ones included.
  private static final MethodHandle CALL =
      Linker.nativeLinker()
          .downcallHandle(
              FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
              Linker.Option.firstVariadicArg(2),
              Linker.Option.captureCallState("errno"));

  private static final StructLayout CALL_STATE = Linker.Option.captureStateLayout();
  private static final long ERRNO_AT = CALL_STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno"));

  private static final MemorySegment OPEN = function("open");
  private static final MemorySegment CLOSE = function("close");
  private static final MemorySegment FLOCK = function("flock");
  private static final MemorySegment FCNTL = function("fcntl");
  private static final MemorySegment LSEEK = function("lseek");
  private static final MemorySegment MMAP = function("mmap");
  private static final MemorySegment MUNMAP = function("munmap");
  private static final MemorySegment MINCORE = function("mincore");
  private static final MemorySegment PREAD = function("pread");
  private static final MemorySegment PREADV2 = function("preadv2");
  static final long PAGE_BYTES = pageBytes();
  private static final MemorySegment FALLOCATE = function("posix_fallocate");
  private static final MemorySegment SIGNAL = function("signal");
  private static final MemorySegment RAISE = function("raise");
  private static final long SIG_DFL = 0;
  private static final MemorySegment FCHOWNAT = function("fchownat");

  private static final boolean IS_ROOT = user() == ROOT;

  /// `struct flock`: type, whence, start, length, pid.
  private static final StructLayout FLOCK_STRUCT =
      MemoryLayout.structLayout(
          JAVA_SHORT.withName("type"),
          JAVA_SHORT.withName("whence"),
          MemoryLayout.paddingLayout(4),
          JAVA_LONG.withName("start"),
          JAVA_LONG.withName("length"),
          JAVA_INT.withName("pid"),
          MemoryLayout.paddingLayout(4));

  private Posix() {}

  private static MemorySegment function(String name) {
    return Linker.nativeLinker().defaultLookup().findOrThrow(name);
  }

  /// Gives the signal of this number its default action, also where the JVM respects that it was ignored.
  public static void restoreSignal(int number) {
    try (Arena arena = Arena.ofConfined()) {
      call(SIGNAL, callState(arena), number, SIG_DFL, 0);
    }
  }

  /// Keeps every page of this process in memory from the moment it is touched on: the heap's, and those of mapped files.
  ///
  /// @throws IOException when the system's limit (`ulimit -l`) does not allow it
  static void lockMemory() throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = callState(arena);
      if ((int) call(function("mlockall"), state, MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT, 0, 0) != 0) {
        throw new IOException("mlock: " + (errno(state) == ENOMEM ? "cannot allocate memory" : "not permitted")
            + ": the limit of locked memory (ulimit -l) must be unlimited for --memory-mlock");
      }
    }
  }

  /// Ends this process by a signal whose default action does so. Returns if the signal is blocked, and in process 1.
  public static void dieOf(int number) {
    restoreSignal(number);
    try (Arena arena = Arena.ofConfined()) {
      call(RAISE, callState(arena), number, 0, 0); // the JDK's own `raise` refuses a signal with its default action
    }
  }

  /// Calls a function of the C library that returns an int.
  ///
  /// @param arguments at most six
  /// @return the result, or the negated `errno` if the result is -1
  static int call(String name, long... arguments) {
    long[] all = Arrays.copyOf(arguments, 6);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = callState(arena);
      int result = (int) call(function(name), state, all[0], all[1], all[2], all[3], all[4], all[5]);
      return result == -1 ? -errno(state) : result;
    }
  }

  /// Calls a function that takes a pointer, an array and the array's length, and returns an int.
  static int call(MemorySegment function, long pointer, short[] array) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment copy = arena.allocateFrom(JAVA_SHORT, array);
      return (int) call(function, callState(arena), pointer, copy.address(), array.length);
    }
  }

  /// What one call left behind, valid as long as `arena`.
  private static MemorySegment callState(Arena arena) {
    return arena.allocate(CALL_STATE);
  }

  private static long call(MemorySegment function, MemorySegment state, long first, long second, long third) {
    return call(function, state, first, second, third, 0, 0, 0);
  }

  private static long call(
      MemorySegment function, MemorySegment state, long a, long b, long c, long d, long e, long f) {
    try {
      return (long) CALL.invokeExact(function, state, a, b, c, d, e, f);
    } catch (Throwable t) {
      throw new InvariantViolation("native call", t);
    }
  }

  private static int errno(MemorySegment state) {
    return state.get(JAVA_INT, ERRNO_AT);
  }

  /// A descriptor of its own for `file`, closed with [#close].
  static int open(Path file, boolean writable) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = callState(arena);
      int flags = (writable ? O_RDWR : O_RDONLY) | O_CLOEXEC;
      int fd = (int) call(OPEN, state, name(file, arena).address(), flags, 0);
      if (fd < 0) {
        throw failure("open", file, errno(state));
      }
      return fd;
    }
  }

  private static MemorySegment name(Path file, Arena arena) {
    byte[] bytes = NativeText.bytes(file);
    MemorySegment name = arena.allocate(bytes.length + 1L); // zeros
    MemorySegment.copy(bytes, 0, name, JAVA_BYTE, 0, bytes.length);
    return name;
  }

  private static long pageBytes() {
    try (Arena arena = Arena.ofConfined()) {
      return (int) call(function("getpagesize"), callState(arena), 0, 0, 0);
    }
  }

  private static int user() {
    try (Arena arena = Arena.ofConfined()) {
      return (int) call(function("geteuid"), callState(arena), 0, 0, 0);
    }
  }

  /// What root has just made in somebody else's directory becomes theirs: their own next start could not open it
  /// otherwise. Where root may not do that, it stays root's.
  ///
  /// They may put other things under the same names meanwhile, so all of it happens in one opened directory, and nobody
  /// is given what does not lie in their own.
  static void giveToOwnerOfDirectory(Path made) throws IOException {
    Path name = made.getFileName();
    Path directory = made.toAbsolutePath().getParent();
    if (!IS_ROOT || name == null || directory == null) {
      return;
    }
    int fd = open(directory, false);
    try (Arena arena = Arena.ofConfined()) {
      Path opened = Path.of("/proc/self/fd", Integer.toString(fd));
      int user = (int) Files.getAttribute(opened, "unix:uid");
      if (user != ROOT) {
        int group = (int) Files.getAttribute(opened, "unix:gid");
        call(FCHOWNAT, callState(arena), fd, name(name, arena).address(), user, group, AT_SYMLINK_NOFOLLOW, 0);
      }
    } finally {
      close(fd);
    }
  }

  static void close(int fd) {
    try (Arena arena = Arena.ofConfined()) {
      call(CLOSE, callState(arena), fd, 0, 0);
    }
  }

  static boolean tryFlock(int fd, boolean exclusive, Path file) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = callState(arena);
      int operation = (exclusive ? LOCK_EX : LOCK_SH) | LOCK_NB;
      while ((int) call(FLOCK, state, fd, operation, 0) != 0) {
        int errno = errno(state);
        if (errno == EAGAIN) {
          return false;
        }
        if (errno != EINTR) {
          throw failure("flock", file, errno);
        }
      }
      return true;
    }
  }

  static void releaseFlock(int fd) {
    call("flock", fd, LOCK_UN);
  }

  static boolean tryRecordLock(int fd, boolean exclusive, Path file) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = callState(arena);
      MemorySegment lock = arena.allocate(FLOCK_STRUCT);
      lock.set(JAVA_SHORT, 0, exclusive ? F_WRLCK : F_RDLCK);
      if ((int) call(FCNTL, state, fd, F_OFD_SETLK, lock.address()) == 0) {
        return true;
      }
      int errno = errno(state);
      if (errno == EAGAIN || errno == EACCES) {
        return false;
      }
      throw failure("fcntl", file, errno);
    }
  }

  /// Maps `length` bytes until `scope` is closed, after which touching them throws.
  static MemorySegment map(int fd, long length, Path file, Arena scope) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = callState(arena);
      long at = call(MMAP, state, 0, length, PROT_READ, MAP_SHARED, fd, 0);
      if (at == -1L) {
        throw failure("mmap", file, errno(state));
      }
      return MemorySegment.ofAddress(at).reinterpret(length, scope, Posix::unmap).asReadOnly();
    }
  }

  /// The limit of `ulimit -v`.
  static long addressSpaceBytesMax() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment limits = arena.allocate(JAVA_LONG, 2);
      long soft = call("getrlimit", RLIMIT_AS, limits.address()) == 0 ? limits.get(JAVA_LONG, 0) : -1;
      return soft < 0 ? Long.MAX_VALUE : soft;
    }
  }

  /// @return the number of bytes, or -1
  static long read(int fd, MemorySegment target, long position) {
    try (Arena arena = Arena.ofConfined()) {
      return call(PREAD, callState(arena), fd, target.address(), target.byteSize(), position, 0, 0);
    }
  }

  /// Whether the byte of a file at `position` can be read without waiting for the disk. Not all file systems can tell,
  /// and that counts as not.
  static boolean isCached(int fd, long position) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment vector = arena.allocate(JAVA_LONG, 3); // struct iovec, and its buffer
      vector.setAtIndex(JAVA_LONG, 0, vector.address() + 2 * Long.BYTES);
      vector.setAtIndex(JAVA_LONG, 1, 1);
      return call(PREADV2, callState(arena), fd, vector.address(), 1, position, RWF_NOWAIT, 0) == 1;
    }
  }

  /// Whether the system holds all pages of these bytes of `map` in memory. What it cannot tell counts as not.
  static boolean isInMemory(MemorySegment map, long from, long length) {
    long first = (map.address() + from) / PAGE_BYTES * PAGE_BYTES;
    long bytes = map.address() + from + length - first;
    int pages = (int) ((bytes + PAGE_BYTES - 1) / PAGE_BYTES);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment held = arena.allocate(pages);
      if ((int) call(MINCORE, callState(arena), first, bytes, held.address()) != 0) {
        return false;
      }
      for (int i = 0; i < pages; i++) {
        if ((held.get(JAVA_BYTE, i) & 1) == 0) {
          return false;
        }
      }
      return true;
    }
  }

  private static void unmap(MemorySegment map) {
    try (Arena arena = Arena.ofConfined()) {
      call(MUNMAP, callState(arena), map.address(), map.byteSize(), 0);
    }
  }

  /// @return false when the file system cannot reserve; the caller then writes zeros itself
  static boolean allocate(int fd, long size, Path file) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      int errno;
      do {
        errno = (int) call(FALLOCATE, callState(arena), fd, 0, size);
      } while (errno == EINTR);
      if (errno != 0 && errno != EOPNOTSUPP) {
        throw failure("fallocate", file, errno);
      }
      return errno == 0;
    }
  }

  /// Where the last stretch of the file ends that is no hole; empty when the file system does not tell.
  static OptionalLong endOfData(int fd) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = callState(arena);
      for (long end = 0; ; ) {
        long data = call(LSEEK, state, fd, end, SEEK_DATA);
        if (data < 0) {
          return errno(state) == ENXIO ? OptionalLong.of(end) : OptionalLong.empty();
        }
        end = call(LSEEK, state, fd, data, SEEK_HOLE);
        if (end <= data) {
          return OptionalLong.empty();
        }
      }
    }
  }

  private static IOException failure(String call, Path file, int errno) {
    return new IOException(call + " " + file + ": " + reason(errno));
  }

  /// The C library's text for an error number, in lower case as Go has it.
  static String reason(int errno) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment text = arena.allocate(REASON_BYTES_MAX);
      call("__xpg_strerror_r", errno, text.address(), REASON_BYTES_MAX);
      return text.getString(0).toLowerCase(Locale.ROOT);
    }
  }
}
