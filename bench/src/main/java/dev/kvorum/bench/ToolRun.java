package dev.kvorum.bench;

import dev.kvorum.rig.AnonymousPeak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The time and the memory of a successful run of a tool such as `etcdutl`.
record ToolRun(double seconds, long anonymousPeakBytes) {
  private static final int SECONDS_MAX = 1_800;

  /// @param directory for the tool's output
  /// @param ceiling null for no memory limit
  static ToolRun of(Path tool, List<String> arguments, Path directory, @Nullable Ceiling ceiling)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(ceiling == null ? List.of() : ceiling.commandPrefix());
    command.add(tool.toString());
    command.addAll(arguments);
    Path log = directory.resolve("tool.log");
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    if (ceiling != null && !ceiling.isEnforced()) {
      builder.environment().merge("KVORUM_JAVA_OPTS", " -XX:MaxRAM=" + ceiling.bytes(), String::concat);
    }
    long begunNanos = System.nanoTime();
    Process process = builder.start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    try (AnonymousPeak peak = new AnonymousPeak(process.pid())) {
      if (!process.waitFor(SECONDS_MAX, TimeUnit.SECONDS)) {
        throw new IOException(tool + " did not end within " + SECONDS_MAX + " s");
      }
      if (process.exitValue() != 0) {
        throw new IOException(tool + " exited with " + process.exitValue() + ":\n" + Files.readString(log));
      }
      return new ToolRun((System.nanoTime() - begunNanos) / 1e9, peak.bytes());
    } finally {
      process.destroyForcibly();
    }
  }
}
