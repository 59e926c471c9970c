package dev.kvorum.env.linux;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import dev.kvorum.env.ChildProcess;
import dev.kvorum.env.NativeText;
import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// A child process, started by posix_spawn(3). All text is [NativeText].
///
/// [ProcessBuilder] closes every descriptor above 2, passes on the signals that the launcher ignores, and re-encodes
/// arguments. A child of a Go program has none of these effects.
record NativeProcess(int pid) implements ChildProcess {
  private static final int EINTR = 4;
  private static final int ENOEXEC = 8;
  private static final int SIGCHLD = 17;
  private static final int POSIX_SPAWN_SETSIGDEF = 4;
  private static final int POSIX_SPAWN_SETSIGMASK = 8;

  /// SIGHUP, SIGINT, SIGTSTP, SIGTTIN and SIGTTOU: if this process ignores one, so does the child. Signal N is bit N-1.
  private static final long INHERITED_SIGNALS = 1L | 1L << 1 | 1L << 19 | 1L << 20 | 1L << 21;

  /// More than any of the C library's opaque structures takes.
  private static final int STRUCT_BYTES = 512;

  /// Descriptors that other threads may open between the listing and the start.
  private static final int DESCRIPTOR_MARGIN = 32;

  /// As [dev.kvorum.env.Linux#start].
  static NativeProcess start(
      String file, List<String> arguments, List<String> environment, Set<Integer> descriptors) throws IOException {
    Posix.restoreSignal(SIGCHLD); // while it is ignored, the kernel discards exit statuses
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment pid = arena.allocate(JAVA_INT);
      long variables = strings(environment, arena);
      long attributes = attributes(arena);
      long actions = fileActions(descriptors, arena);
      try {
        int error =
            Posix.call(
                "posix_spawn", pid.address(), string(file, arena), actions, attributes, strings(arguments, arena),
                variables);
        if (error == ENOEXEC) { // a script without "#!", which execvp(3) also gives to the shell
          List<String> script = new ArrayList<>(List.of("sh", file));
          script.addAll(arguments.subList(1, arguments.size()));
          return start("/bin/sh", script, environment, descriptors);
        }
        if (error != 0) {
          throw new IOException(Posix.reason(error));
        }
        return new NativeProcess(pid.get(JAVA_INT, 0));
      } finally {
        Posix.call("posix_spawn_file_actions_destroy", actions);
        Posix.call("posix_spawnattr_destroy", attributes);
      }
    }
  }

  @Override
  public int waitFor() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(JAVA_INT);
      int result;
      do {
        result = Posix.call("waitpid", pid, state.address(), 0);
      } while (result == -EINTR);
      if (result != pid) {
        throw new IllegalStateException("waitpid: " + Posix.reason(-result));
      }
      int status = state.get(JAVA_INT, 0);
      int signal = status & 0x7f;
      return signal == 0 ? (status >> 8) & 0xff : 128 + signal;
    }
  }

  private static long attributes(Arena arena) {
    long attributes = arena.allocate(STRUCT_BYTES, Long.BYTES).address();
    Posix.call("posix_spawnattr_init", attributes);
    Posix.call("posix_spawnattr_setflags", attributes, POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK);
    MemorySegment signals = arena.allocate(STRUCT_BYTES, Long.BYTES);
    Posix.call("posix_spawnattr_setsigmask", attributes, signals.address());
    signals.set(JAVA_LONG, 0, ~INHERITED_SIGNALS);
    Posix.call("posix_spawnattr_setsigdefault", attributes, signals.address());
    return attributes;
  }

  private static long fileActions(Set<Integer> kept, Arena arena) {
    long actions = arena.allocate(STRUCT_BYTES, Long.BYTES).address();
    Posix.call("posix_spawn_file_actions_init", actions);
    String removed = NativeText.removedWorkingDirectory();
    if (removed != null) {
      Posix.call("posix_spawn_file_actions_addchdir_np", actions, string(removed, arena));
    }
    Posix.call("posix_spawn_file_actions_addopen", actions, 0, string("/dev/null", arena), 0, 0);
    // The JVM opens its files and sockets without O_CLOEXEC.
    for (int fd = highestOwnDescriptor(kept) + DESCRIPTOR_MARGIN; fd > 2; fd--) {
      if (!kept.contains(fd)) {
        Posix.call("posix_spawn_file_actions_addclose", actions, fd);
      }
    }
    return actions;
  }

  private static int highestOwnDescriptor(Set<Integer> inherited) {
    int highest = 2;
    String[] names = new File("/proc/self/fd").list();
    for (String name : names == null ? new String[0] : names) {
      int fd = Integer.parseInt(name);
      if (!inherited.contains(fd)) {
        highest = Math.max(highest, fd);
      }
    }
    return highest;
  }

  /// The address of a C string.
  private static long string(String text, Arena arena) {
    byte[] bytes = NativeText.encode(text);
    MemorySegment string = arena.allocate(bytes.length + 1L);
    MemorySegment.copy(bytes, 0, string, JAVA_BYTE, 0, bytes.length);
    return string.address();
  }

  /// The address of an array of C strings that ends with a null pointer.
  private static long strings(List<String> texts, Arena arena) {
    MemorySegment array = arena.allocate(JAVA_LONG, texts.size() + 1L);
    for (int i = 0; i < texts.size(); i++) {
      array.setAtIndex(JAVA_LONG, i, string(texts.get(i), arena));
    }
    return array.address();
  }
}
