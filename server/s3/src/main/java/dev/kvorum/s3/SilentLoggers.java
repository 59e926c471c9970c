package dev.kvorum.s3;

import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/// Replaces SLF4J's `LoggerFactory` in `kvorum-s3.jar` (see `pom.xml`). At the level `debug`, the libraries would log
/// session tokens and the content of every object.
public final class SilentLoggers {
  private SilentLoggers() {}

  public static Logger getLogger(String name) {
    return NOPLogger.NOP_LOGGER;
  }

  public static Logger getLogger(Class<?> type) {
    return NOPLogger.NOP_LOGGER;
  }
}
