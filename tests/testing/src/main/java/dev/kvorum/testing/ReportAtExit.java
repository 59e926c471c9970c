package dev.kvorum.testing;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Properties;

/// Makes the [Report] of this Maven run its last output, whether the build succeeds or fails.
///
/// The `testing` module's build runs it inside Maven's JVM. The exec plugin supplies the components by their names. The
/// report is a process of its own, because Maven closes the plugin's class loader before it exits.
///
/// @param projectProperties the properties of this module's `pom.xml`
/// @param session the `MavenSession`, used by reflection to keep Maven off the class path of all tests
public record ReportAtExit(Properties projectProperties, Object session) implements Runnable {
  @Override
  public void run() {
    try {
      Object result = session.getClass().getMethod("getResult").invoke(session);
      Method hasExceptions = result.getClass().getMethod("hasExceptions");
      Runtime.getRuntime().addShutdownHook(new Thread(() -> report(result, hasExceptions)));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this version of Maven does not tell the result of a build", e);
    }
  }

  private void report(Object result, Method hasExceptions) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String since = Long.toString(ManagementFactory.getRuntimeMXBean().getStartTime());
    String classes = projectProperties.getProperty("report.classes");
    String repository = projectProperties.getProperty("report.repository");
    System.out.println(); // Maven's last output is a colour reset without a line end
    try {
      String failed = "-D" + Report.BUILD_FAILED + "=" + hasExceptions.invoke(result);
      new ProcessBuilder(java, failed, "-cp", classes, "dev.kvorum.testing.Report", since, repository)
          .inheritIO()
          .start()
          .onExit()
          .join();
    } catch (IOException | ReflectiveOperationException e) {
      System.err.println("The test report could not be made: " + e);
    }
  }
}
