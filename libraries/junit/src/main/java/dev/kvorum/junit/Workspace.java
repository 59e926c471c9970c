package dev.kvorum.junit;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A temporary directory and the processes that work in it. Neither outlives this JVM.
///
/// A JVM that is killed runs no shutdown hook. So a shell waits for the end of a pipe from this JVM, and then cleans
/// up. Windows has no such shell, and relies on a shutdown hook.
final class Workspace implements AutoCloseable {
  /// Each line of the input lists the running processes. Ctrl-C reaches this shell too, and must not end it early.
  private static final String WATCHDOG =
      "trap '' HUP INT QUIT TERM; pids=; while read -r line; do pids=$line; done;"
          + " [ -z \"$pids\" ] || { kill -KILL $pids; sleep 1; }; rm -rf -- \"$1\"";

  private final Path directory;
  private final @Nullable Process watchdog;
  private final Thread shutdownHook = new Thread(this::cleanUp, "kvorum-junit-cleanup");
  private final List<Process> processes = new ArrayList<>();
  private boolean isClosed;

  private Workspace(Path directory, @Nullable Process watchdog) {
    this.directory = directory;
    this.watchdog = watchdog;
  }

  static Workspace create() {
    try {
      Path directory = Files.createTempDirectory("kvorum-junit-").toAbsolutePath();
      if (Programs.IS_WINDOWS) {
        Workspace workspace = new Workspace(directory, null);
        Runtime.getRuntime().addShutdownHook(workspace.shutdownHook);
        return workspace;
      }
      return new Workspace(
          directory,
          new ProcessBuilder("/bin/sh", "-c", WATCHDOG, "kvorum-junit-watchdog", directory.toString())
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create a temporary directory for the members: " + e.getMessage(), e);
    }
  }

  Path directory() {
    return directory;
  }

  synchronized Process start(ProcessBuilder builder) throws IOException {
    if (isClosed) {
      throw new IllegalStateException("the cluster is closed");
    }
    Process process = builder.start();
    processes.add(process);
    updateWatchdog();
    process.onExit().thenRun(this::updateWatchdog); // the system may reuse the process ID
    return process;
  }

  /// Tells the watchdog which processes run now.
  synchronized void updateWatchdog() {
    processes.removeIf(process -> !process.isAlive());
    if (watchdog == null) {
      return;
    }
    String line =
        processes.stream()
            .flatMap(process -> withDescendants(process).stream())
            .map(process -> Long.toString(process.pid()))
            .collect(Collectors.joining(" ", "", "\n"));
    try {
      OutputStream pipe = watchdog.getOutputStream();
      pipe.write(line.getBytes(StandardCharsets.US_ASCII));
      pipe.flush();
    } catch (IOException e) {
      // The watchdog has ended. The clean-up by close() does not depend on it.
    }
  }

  /// A program can be a script that starts the server as its child.
  static List<ProcessHandle> withDescendants(Process process) {
    return process.isAlive() ? Stream.concat(process.descendants(), Stream.of(process.toHandle())).toList() : List.of();
  }

  /// Kills the process and its descendants, and waits for the end of the process.
  static void kill(Process process) {
    withDescendants(process).forEach(ProcessHandle::destroyForcibly);
    process.onExit().join();
  }

  @Override
  public void close() {
    if (watchdog == null) {
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }
    cleanUp();
  }

  private void cleanUp() {
    List<Process> running;
    synchronized (this) {
      isClosed = true;
      running = List.copyOf(processes);
    }
    running.forEach(Workspace::kill);
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot remove " + directory, e);
    } finally {
      if (watchdog != null) {
        kill(watchdog);
      }
    }
  }
}
