package dev.kvorum.junit;

import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Writes the log lines of other processes where embedded members write theirs: to the application's SLF4J if that has
/// a back end, and else to the JDK's `System.Logger`. SLF4J is called by reflection, because it is no dependency.
final class ApplicationLog {
  /// The logger of the lines that a process writes to its standard streams.
  static final String PROCESS_OUTPUT = "dev.kvorum.junit";

  private static final @Nullable Method SLF4J_GET_LOGGER = findSlf4j();

  private ApplicationLog() {}

  private static @Nullable Method findSlf4j() {
    try {
      Class<?> factory = Class.forName("org.slf4j.LoggerFactory");
      String backEnd = factory.getMethod("getILoggerFactory").invoke(null).getClass().getSimpleName();
      return backEnd.equals("NOPLoggerFactory") ? null : factory.getMethod("getLogger", String.class);
    } catch (ReflectiveOperationException | LinkageError e) {
      return null;
    }
  }

  /// @param level from `TRACE` to `ERROR`
  static void write(String logger, Level level, String line) {
    Method getLogger = SLF4J_GET_LOGGER;
    if (getLogger != null) {
      String method = level == Level.WARNING ? "warn" : level.name().toLowerCase(Locale.ROOT);
      try {
        getLogger.getReturnType().getMethod(method, String.class).invoke(getLogger.invoke(null, logger), line);
        return;
      } catch (ReflectiveOperationException e) {
        System.getLogger(PROCESS_OUTPUT).log(Level.WARNING, "SLF4J failed to write a line", e);
      }
    }
    System.getLogger(logger).log(level, line);
  }
}
