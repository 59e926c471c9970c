package dev.kvorum.daemon.log;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import dev.kvorum.server.debug.LogLevel;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/// Logback for a process of its own, which the launcher asks SLF4J for. Logback's own provider first searches all
/// jars for a configuration, and then sets up a default one, which [Logs] would only throw away: a tenth of a start.
public final class LogProvider implements SLF4JServiceProvider {
  private final LoggerContext context = new AdjustableContext();
  private final IMarkerFactory markers = new BasicMarkerFactory();
  private final LogbackMDCAdapter diagnosis = new LogbackMDCAdapter();

  /// Lets `/debug/log-level` reach the log.
  private static final class AdjustableContext extends LoggerContext implements LogLevel {
    @Override
    public String level() {
      return Logs.level();
    }

    @Override
    public boolean setLevel(String level) {
      return Logs.setLevel(level);
    }
  }

  @Override
  public void initialize() {
    context.setName("default");
    context.setMDCAdapter(diagnosis);
    context.start();
  }

  @Override
  public ILoggerFactory getLoggerFactory() {
    return context;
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
