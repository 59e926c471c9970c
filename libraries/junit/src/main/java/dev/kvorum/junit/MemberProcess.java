package dev.kvorum.junit;

import dev.kvorum.client.ClientOptions;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Settings;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A member that is a process of an etcd program, with ports and a data directory that last over restarts.
final class MemberProcess implements AutoCloseable {
  private static final Pattern ERROR_LINE = Pattern.compile("^panic:|\"level\":\"(error|panic|fatal)\"");
  private static final long STOP_TIMEOUT_SECONDS = 30;
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

  private final String name;
  private final Workspace workspace;
  private final ReservedPort clientPort = new ReservedPort();
  private final ReservedPort peerPort = new ReservedPort();
  private List<String> command = List.of();
  private volatile @Nullable Run run;
  private volatile boolean isPaused;

  MemberProcess(String name, Workspace workspace) {
    this.name = name;
    this.workspace = workspace;
  }

  private record Run(Process process, ProcessOutput output) {}

  String name() {
    return name;
  }

  URI clientUrl() {
    return clientPort.url();
  }

  URI peerUrl() {
    return peerPort.url();
  }

  void start(Path program, String initialCluster, List<ClusterSpec.Flag> flags) {
    List<String> words =
        new ArrayList<>(
            List.of(
                program.toString(),
                "--name=" + name,
                "--data-dir=" + workspace.directory().resolve(name),
                "--listen-client-urls=" + clientUrl(),
                "--advertise-client-urls=" + clientUrl(),
                "--listen-peer-urls=" + peerUrl(),
                "--initial-advertise-peer-urls=" + peerUrl(),
                "--initial-cluster=" + initialCluster));
    flags.forEach(flag -> words.add(flag.toString()));
    command = List.copyOf(words);
    clientPort.handOver();
    peerPort.handOver();
    startAgain();
  }

  void startAgain() {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().keySet().removeIf(variable -> variable.startsWith("ETCD_")); // they are settings, too
    try {
      Process process = workspace.start(builder);
      String thread = "kvorum-junit-" + name + "-output";
      run = new Run(process, new ProcessOutput(thread, process.getInputStream(), this::log));
      isPaused = false;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start member " + name + ": " + e.getMessage(), e);
    }
  }

  private void log(String line) {
    Level level = ERROR_LINE.matcher(line).find() ? Level.WARNING : Level.DEBUG;
    ApplicationLog.write(ApplicationLog.PROCESS_OUTPUT, level, "[" + name + "] " + line);
  }

  private Run run() {
    Run current = run;
    if (current == null) {
      throw new IllegalStateException("member " + name + " was not started");
    }
    return current;
  }

  boolean isRunning() {
    return run().process().isAlive();
  }

  /// Whether the member can be expected to answer.
  boolean isActive() {
    return isRunning() && !isPaused;
  }

  boolean isListening() {
    return clientPort.acceptsConnections();
  }

  /// Uses a new client, so that no earlier failure delays the connection.
  <T> T ask(Function<Etcd, T> request) {
    Settings settings = Settings.of(clientUrl().toString()).within(REQUEST_TIMEOUT);
    try (Etcd client = Etcd.connect(settings, ClientOptions.defaults().withoutLogging())) {
      return request.apply(client);
    }
  }

  /// The state, the command line and the last output, for an error message.
  String describe() {
    Run current = run();
    String state = "is running";
    if (!current.process().isAlive()) {
      current.output().awaitEnd();
      state = "ended with status " + current.process().exitValue();
    }
    return "member " + name + " " + state + ": " + String.join(" ", command) + "\n" + current.output().lastLines();
  }

  void stop() throws InterruptedException {
    Process process = run().process();
    resume();
    Workspace.withDescendants(process).forEach(ProcessHandle::destroy);
    if (!process.waitFor(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException("no stop within " + STOP_TIMEOUT_SECONDS + " s of SIGTERM; " + describe());
    }
  }

  void kill() {
    Workspace.kill(run().process());
  }

  void pause() throws InterruptedException {
    if (!isRunning()) {
      throw new IllegalStateException("member " + name + " is not running");
    }
    signal("-STOP");
    isPaused = true;
    // On a busy machine, threads can still answer requests after `kill` has returned.
    long deadline = System.nanoTime() + REQUEST_TIMEOUT.toNanos();
    for (ProcessHandle process : Workspace.withDescendants(run().process())) {
      while (hasActiveThread(process) && System.nanoTime() - deadline < 0) {
        Thread.sleep(1);
      }
    }
  }

  /// False on a system without Linux's `/proc`.
  private static boolean hasActiveThread(ProcessHandle process) {
    File[] threads = new File("/proc/" + process.pid() + "/task").listFiles();
    for (File thread : threads == null ? new File[0] : threads) {
      try {
        String stat = Files.readString(thread.toPath().resolve("stat"), StandardCharsets.ISO_8859_1);
        if (stat.matches("(?s).*\\) [RS] .*")) {
          return true;
        }
      } catch (IOException ended) {
        // since the listing
      }
    }
    return false;
  }

  void resume() throws InterruptedException {
    if (isPaused && isRunning()) {
      signal("-CONT");
    }
    isPaused = false;
  }

  /// Uses the shell's `kill`, because small container images lack the program of that name.
  private void signal(String signal) throws InterruptedException {
    List<String> words = new ArrayList<>(List.of("/bin/sh", "-c", "kill \"$@\"", "kill", signal));
    Workspace.withDescendants(run().process()).forEach(process -> words.add(Long.toString(process.pid())));
    try {
      if (new ProcessBuilder(words).start().waitFor() != 0) {
        throw new IllegalStateException("kill " + signal + " failed; " + describe());
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot send a signal to member " + name, e);
    }
  }

  /// Frees the ports. The [Workspace] ends the process.
  @Override
  public void close() {
    clientPort.close();
    peerPort.close();
  }
}
