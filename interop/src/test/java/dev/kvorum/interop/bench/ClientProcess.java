package dev.kvorum.interop.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;

/// A JVM that runs [Workloads] with one client library.
public final class ClientProcess implements AutoCloseable {
  /// Separates results from the logs of the libraries.
  static final String RESULT = "result ";

  private final Process process;

  /// Starts the JVM.
  ///
  /// @param library `kvorum` or `jetcd`
  public ClientProcess(String library, String endpoint) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    process =
        new ProcessBuilder(
                java, "-XX:-UseDynamicNumberOfCompilerThreads", "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow", "-Dslf4j.internal.verbosity=ERROR",
                "-cp", System.getProperty("java.class.path"), Workloads.class.getName(), library, endpoint)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
  }

  /// Runs one command, and returns its figures.
  public double[] run(String command) throws IOException {
    process.outputWriter().append(command).append('\n').flush();
    for (String line = process.inputReader().readLine(); line != null; line = process.inputReader().readLine()) {
      if (line.startsWith(RESULT)) {
        return Arrays.stream(line.split(" ", -1)).skip(1).mapToDouble(Double::parseDouble).toArray();
      }
      System.err.println(line);
    }
    throw new IOException("the client has ended during: " + command);
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().join();
  }
}
