package dev.kvorum.utl.log;

import org.slf4j.ILoggerFactory;
import org.slf4j.helpers.NOP_FallbackServiceProvider;

/// Gives slf4j the loggers of a tool; named to it by the system property `slf4j.provider`.
public final class ConsoleLogs extends NOP_FallbackServiceProvider {
  @Override
  public ILoggerFactory getLoggerFactory() {
    return ConsoleLogger::new;
  }
}
