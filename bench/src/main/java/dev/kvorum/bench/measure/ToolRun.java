package dev.kvorum.bench.measure;

import dev.kvorum.rig.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The time and the memory of a successful run of a tool such as `etcdutl`.
public record ToolRun(double seconds, long anonymousPeakBytes) {
  private static final int SECONDS_MAX = 1_800;

  /// @param directory for the tool's output
  /// @param ceiling null for no memory limit
  public static ToolRun of(Path tool, List<String> arguments, Path directory, @Nullable Ceiling ceiling)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(ceiling == null ? List.of() : ceiling.commandPrefix());
    command.add(tool.toString());
    command.addAll(arguments);
    try (ChildProcess run = new ChildProcess(tool.toString(), directory.resolve("tool.log"))) {
      if (ceiling != null && !ceiling.isEnforced()) {
        run.addJavaOptions("-XX:MaxRAM=" + ceiling.bytes());
      }
      run.trackMemory();
      long begunNanos = System.nanoTime();
      run.launch(command, Map.of());
      if (!run.process().waitFor(SECONDS_MAX, TimeUnit.SECONDS) || run.process().exitValue() != 0) {
        throw new IOException(tool + " has failed, or has not ended within " + SECONDS_MAX + " s:\n" + run.output());
      }
      return new ToolRun((System.nanoTime() - begunNanos) / 1e9, run.anonymousPeakBytes());
    }
  }
}
