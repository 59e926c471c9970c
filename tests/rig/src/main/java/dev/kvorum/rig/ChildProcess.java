package dev.kvorum.rig;

import dev.kvorum.testing.Await;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// A server that runs as at most one process at a time. All its processes append to one log. A process that still runs
/// when this JVM ends is killed.
public class ChildProcess implements AutoCloseable {
  /// The first start of a checkout builds the server.
  private static final Duration OUTPUT_LIMIT = Duration.ofMinutes(3);

  private static final Duration STOP_LIMIT = Duration.ofSeconds(30);
  private static final int LOG_TAIL_LINES = 12;
  private static final int LOG_LINE_CHARS = 400;
  private static final Set<Process> STARTED = ConcurrentHashMap.newKeySet();

  static {
    Runtime.getRuntime().addShutdownHook(new Thread(() -> STARTED.forEach(Process::destroyForcibly)));
  }

  private final String name;
  private final Path log;
  private volatile @Nullable Process process;
  private volatile boolean isAway;
  private String javaOptions = "";
  private volatile long logBytesAtLaunch;
  private volatile @Nullable AnonymousPeak peak;

  public ChildProcess(String name, Path log) {
    this.name = name;
    this.log = log;
  }

  public String name() {
    return name;
  }

  /// For the JVM of each later process, if it is one of Kvorum.
  public void addJavaOptions(String options) {
    javaOptions = javaOptions + " " + options;
  }

  /// Starts a process and does not wait.
  ///
  /// @param variables are added to the environment
  public void launch(List<String> commandLine, Map<String, String> variables) {
    ProcessBuilder builder = Commands.builder(commandLine);
    builder.environment().putAll(variables);
    if (!javaOptions.isEmpty()) {
      builder.environment().merge("KVORUM_JAVA_OPTS", javaOptions, String::concat);
    }
    try {
      Files.createDirectories(log.getParent());
      logBytesAtLaunch = log.toFile().length();
      Process started = builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start();
      STARTED.add(started);
      process = started;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The process that was launched last. It may have ended by itself.
  ///
  /// @throws RigException after [#kill] or [#stop]
  public Process process() {
    Process launched = process;
    if (launched == null) {
      throw new RigException(this + " is not running");
    }
    return launched;
  }

  public long pid() {
    return process().pid();
  }

  /// Of the running process and of its descendants.
  public double cpuSeconds() {
    return family().mapToDouble(ProcStat::cpuSeconds).sum();
  }

  /// Of the running process and of its descendants.
  public long residentBytes() {
    return family().map(ProcStat::residentBytes).sum();
  }

  /// The resident memory without mapped files.
  public long anonymousBytes() {
    requireNotEnded();
    return ProcStat.anonymousBytes(pid());
  }

  private LongStream family() {
    requireNotEnded();
    return LongStream.concat(LongStream.of(pid()), process().descendants().mapToLong(ProcessHandle::pid));
  }

  /// From now on, keeps the highest [#anonymousBytes] of this process and all later ones.
  public void trackMemory() {
    peak = new AnonymousPeak(() -> process);
  }

  /// 0 before [#trackMemory].
  public long anonymousPeakBytes() {
    AnonymousPeak tracked = peak;
    return tracked == null ? 0 : tracked.bytes();
  }

  /// Sends SIGKILL, and waits for the end of the process.
  public void kill() {
    Process running = process;
    process = null;
    isAway = false;
    if (running != null) {
      awaitEnd(running.destroyForcibly(), Await.LONG);
    }
  }

  /// Sends SIGKILL, and does not wait.
  public void sendKill() {
    Process running = process;
    if (running != null) {
      running.destroyForcibly();
    }
  }

  /// Sends SIGTERM, and waits for the end of the process.
  public void stop() {
    stop(STOP_LIMIT);
  }

  public void stop(Duration limit) {
    Process running = process;
    if (running != null) {
      running.destroy();
      awaitEnd(running, limit);
    }
    process = null;
  }

  /// Like [#stop()], but [#isUp] is false at once, so that the clients of a trial end their streams. etcd waits 7 s for
  /// an open stream.
  public void stopAfterClients() {
    isAway = true;
    stop();
    isAway = false;
  }

  /// Does not use `Process.onExit`, which needs the common pool. Some tests block that pool.
  private void awaitEnd(Process ending, Duration limit) {
    try {
      if (!ending.waitFor(limit)) {
        throw new RigException(this + " has not ended within " + limit.toSeconds() + " s");
      }
      STARTED.remove(ending);
    } catch (InterruptedException e) {
      ending.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }

  /// Sends SIGSTOP. The sockets of the process stay open.
  public void pause() {
    isAway = true;
    signal("STOP");
  }

  public void resume() {
    signal("CONT");
    isAway = false;
  }

  private void signal(String signal) {
    requireNotEnded();
    Commands.run("sh", "-c", "kill -s " + signal + " " + pid());
  }

  /// Whether a process runs, and is neither paused nor in [#stopAfterClients].
  public boolean isUp() {
    Process running = process;
    return running != null && running.isAlive() && !isAway;
  }

  /// Whether the process has ended by itself.
  public boolean hasEnded() {
    Process running = process;
    return running != null && !running.isAlive();
  }

  /// @throws RigException with the end of the log, if the process has ended by itself
  public void requireNotEnded() {
    Process running = process;
    if (running != null && !running.isAlive()) {
      throw new RigException(this + " has ended with status " + running.exitValue() + ":\n" + logTail());
    }
  }

  public Path log() {
    return log;
  }

  /// The log since the last launch.
  public String output() {
    return readLog(logBytesAtLaunch);
  }

  /// @throws RigException if the process ends without having printed `text`
  public void awaitOutput(String text) {
    Await.slowly(
        () -> this + " prints " + text + "; log:\n" + logTail(),
        OUTPUT_LIMIT,
        () -> hasEnded() || output().contains(text));
    if (!output().contains(text)) {
      requireNotEnded();
    }
  }

  /// The number of lines in the whole log that contain `text`.
  public long logged(String text) {
    return readLog(0).lines().filter(line -> line.contains(text)).count();
  }

  public String logTail() {
    List<String> lines = readLog(0).lines().toList();
    return lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()).stream()
        .map(line -> line.length() <= LOG_LINE_CHARS ? line : line.substring(0, LOG_LINE_CHARS) + "...")
        .collect(Collectors.joining("\n"));
  }

  private String readLog(long offset) {
    try (InputStream in = Files.exists(log) ? Files.newInputStream(log) : InputStream.nullInputStream()) {
      var _ = in.skip(offset);
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    kill();
    AnonymousPeak tracked = peak;
    if (tracked != null) {
      tracked.close();
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
