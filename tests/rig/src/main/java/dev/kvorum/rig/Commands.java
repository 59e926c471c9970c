package dev.kvorum.rig;

import dev.kvorum.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/// Other programs, run to their end.
public final class Commands {
  /// For processes that live for seconds: no C2, and no compiling of the trained methods in advance.
  private static final String LITTLE_COMPILING =
      " -XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining";

  private Commands() {}

  /// The path of a program of the JDK that runs this code.
  public static String jdkProgram(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }

  /// Deletes a directory with all its files, if it exists.
  public static void delete(Path tree) {
    run("rm", "-rf", tree.toString());
  }

  /// Merges both output streams, and removes etcd's variables from the environment, because they conflict with flags.
  public static ProcessBuilder builder(List<String> commandLine) {
    ProcessBuilder builder = new ProcessBuilder(commandLine).redirectErrorStream(true);
    builder.environment().keySet().removeIf(variable -> variable.startsWith("ETCD"));
    if (Tier.current() == Tier.CI) {
      builder.environment().merge("KVORUM_JAVA_OPTS", LITTLE_COMPILING, String::concat);
    }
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
