package dev.kvorum.embed.log;

import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/// A logger of the JDK, for applications without an SLF4J back end.
final class SystemLoggerOutput implements LogOutput {
  private final System.Logger logger;

  SystemLoggerOutput(String name) {
    this.logger = System.getLogger(name);
  }

  @Override
  public boolean isEnabled(Level level) {
    return logger.isLoggable(convert(level));
  }

  @Override
  public void write(Level level, String line, @Nullable Throwable cause) {
    logger.log(convert(level), line, cause);
  }

  private static System.Logger.Level convert(Level level) {
    return switch (level) {
      case ERROR -> System.Logger.Level.ERROR;
      case WARN -> System.Logger.Level.WARNING;
      case INFO -> System.Logger.Level.INFO;
      case DEBUG -> System.Logger.Level.DEBUG;
      case TRACE -> System.Logger.Level.TRACE;
    };
  }
}
