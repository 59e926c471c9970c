package dev.kvorum.interop.trial;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Other programs, run to their end.
final class Commands {
  private Commands() {}

  /// @return what it wrote, to either stream
  /// @throws IllegalStateException when it fails
  static String run(String... commandLine) {
    return run(List.of(commandLine));
  }

  static String run(List<String> commandLine) {
    try {
      ProcessBuilder builder = new ProcessBuilder(commandLine).redirectErrorStream(true);
      builder.environment().keySet().removeIf(variable -> variable.startsWith("ETCD")); // they conflict with flags
      Process process = builder.start();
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
