package dev.kvorum.rig;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Other programs, run to their end.
public final class Commands {
  private Commands() {}

  /// Merges both output streams, and removes etcd's variables from the environment, because they conflict with flags.
  public static ProcessBuilder builder(List<String> commandLine) {
    ProcessBuilder builder = new ProcessBuilder(commandLine).redirectErrorStream(true);
    builder.environment().keySet().removeIf(variable -> variable.startsWith("ETCD"));
    return builder;
  }

  /// @return what it wrote, to either stream
  /// @throws IllegalStateException when it fails
  public static String run(String... commandLine) {
    return run(List.of(commandLine));
  }

  public static String run(List<String> commandLine) {
    try {
      Process process = builder(commandLine).start();
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      int status = process.waitFor();
      if (status != 0) {
        throw new IllegalStateException(String.join(" ", commandLine) + ": status " + status + "\n" + output);
      }
      return output;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while running " + commandLine.getFirst(), e);
    }
  }
}
