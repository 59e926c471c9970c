package dev.kvorum.utl.log;

import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/// Gives slf4j the loggers of a tool; named to it by the system property `slf4j.provider`.
public final class ConsoleLogs implements SLF4JServiceProvider {
  private final IMarkerFactory markers = new BasicMarkerFactory();
  private final MDCAdapter diagnosis = new NOPMDCAdapter();

  @Override
  public void initialize() {
    // there is nothing to set up
  }

  @Override
  public ILoggerFactory getLoggerFactory() {
    return ConsoleLogger::new;
  }

  @Override
  public IMarkerFactory getMarkerFactory() {
    return markers;
  }

  @Override
  public MDCAdapter getMDCAdapter() {
    return diagnosis;
  }

  @Override
  public String getRequestedApiVersion() {
    return "2.0.99";
  }
}
