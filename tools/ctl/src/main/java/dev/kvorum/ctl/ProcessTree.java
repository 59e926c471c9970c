package dev.kvorum.ctl;

import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// A command and all processes that it has started.
///
/// The command has no process group of its own, because it would lose the terminal. So its processes are found by their
/// parents. A process whose parent has exited is found by an entry in its environment, where there is a `/proc`.
final class ProcessTree {
  /// The time between SIGTERM and SIGKILL. It is short, because the next holder of a lost lock may already be running.
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long KILL_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  // Columns of /proc/PID/stat, counted from the first one after the name.
  private static final int STATE = 0;
  private static final int START_TICKS = 19;

  /// Parents come before their children, so that a shell does not go on to its next command.
  private final Set<ProcessHandle> processes = new LinkedHashSet<>();

  private final String marker;
  private final long startTicks;

  /// @param pid of a child that has not been waited for yet
  /// @param marker an entry `NAME=value` that only this command was given
  ProcessTree(long pid, String marker) {
    ProcessHandle.of(pid).ifPresent(processes::add);
    this.marker = marker;
    this.startTicks = startTicks(pid);
  }

  /// Sends SIGTERM to all processes, and SIGKILL to those that remain after the grace period.
  ///
  /// @return the IDs of the processes that still run, for example as another user
  List<Long> end() {
    discover();
    processes.forEach(ProcessHandle::destroy);
    long killAtNanos = System.nanoTime() + GRACE_NANOS;
    while (!running().isEmpty() && System.nanoTime() - killAtNanos < 0) {
      pause();
    }
    while (true) {
      discover();
      List<Long> running = running();
      processes.forEach(ProcessHandle::destroyForcibly);
      if (running.isEmpty() || System.nanoTime() - killAtNanos > KILL_NANOS) {
        return running;
      }
      pause();
    }
  }

  private static void pause() {
    Thread.interrupted(); // a signal to etcdctl must not leave the command running
    LockSupport.parkNanos(POLL_NANOS);
  }

  private void discover() {
    List<ProcessHandle> newer = ProcessHandle.allProcesses().filter(p -> startTicks(p.pid()) >= startTicks).toList();
    boolean hasGrown = true;
    while (hasGrown) {
      hasGrown = false;
      for (ProcessHandle process : newer) {
        if (!processes.contains(process)
            && (process.parent().filter(processes::contains).isPresent() || hasMarker(process.pid()))) {
          hasGrown |= processes.add(process);
        }
      }
    }
  }

  /// The JDK counts a zombie as alive, and in a container no process may ever wait for one.
  private List<Long> running() {
    return processes.stream()
        .filter(process -> process.isAlive() && !stat(process.pid(), STATE, "").equals("Z"))
        .map(ProcessHandle::pid)
        .toList();
  }

  private boolean hasMarker(long pid) {
    return ("\0" + NativeText.decode(read(pid, "environ"))).contains("\0" + marker + "\0");
  }

  private static long startTicks(long pid) {
    return Long.parseLong(stat(pid, START_TICKS, "-1"));
  }

  private static String stat(long pid, int column, String ifGone) {
    String line = new String(read(pid, "stat"), StandardCharsets.ISO_8859_1);
    return line.isEmpty() ? ifGone : line.substring(line.lastIndexOf(')') + 2).split(" ")[column];
  }

  /// Empty if the process is gone or belongs to another user, and on other systems than Linux.
  private static byte[] read(long pid, String file) {
    try {
      return Files.readAllBytes(Path.of("/proc", Long.toString(pid), file));
    } catch (IOException e) {
      return new byte[0];
    }
  }
}
