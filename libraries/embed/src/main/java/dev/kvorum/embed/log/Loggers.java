package dev.kvorum.embed.log;

import java.util.function.Function;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;

/// The replacement of `org.slf4j.LoggerFactory` in the published jar. It has the methods of that class that the code in
/// the jar calls. Unlike that class, it reads no system property and prints nothing.
public final class Loggers {
  private static final Function<String, LogOutput> OUTPUTS =
      Slf4jOutput.find(Loggers.class.getClassLoader()).orElse(SystemLoggerOutput::new);

  private Loggers() {}

  public static Logger getLogger(Class<?> type) {
    return getLogger(type.getName());
  }

  public static Logger getLogger(String name) {
    return new ForwardingLogger(name, OUTPUTS);
  }

  public static ILoggerFactory getILoggerFactory() {
    return Loggers::getLogger;
  }
}
