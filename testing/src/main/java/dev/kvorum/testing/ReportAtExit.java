package dev.kvorum.testing;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;

/// Makes the [Report] of this Maven run its last output, whether the build succeeds or fails.
///
/// The `testing` module's build calls it inside Maven's JVM, with this module's classes and the repository as
/// arguments. The report is a process of its own, because Maven closes the plugin's class loader before it exits.
public final class ReportAtExit {
  private ReportAtExit() {}

  public static void main(String[] arguments) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String since = Long.toString(ManagementFactory.getRuntimeMXBean().getStartTime());
    ProcessBuilder report = new ProcessBuilder(java, "-cp", arguments[0], Report.class.getName(), since, arguments[1]);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> run(report.inheritIO())));
  }

  private static void run(ProcessBuilder report) {
    System.out.println(); // Maven's last output is a colour reset without a line end
    try {
      report.start().onExit().join();
    } catch (IOException e) {
      System.err.println("The test report could not be made: " + e);
    }
  }
}
