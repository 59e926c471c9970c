package dev.kvorum.embed.months;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.slf4j.LoggerFactory;

/// Collects the warnings and errors of all members. Thread-safe.
final class Warnings extends AppenderBase<ILoggingEvent> implements AutoCloseable {
  /// A client learns of the end of its token from a refusal, which etcd logs as a warning, too.
  private static final Set<String> OF_EXPIRED_TOKENS = Set.of("invalid auth token", "failed to parse a JWT token");

  private final Logger logger = (Logger) LoggerFactory.getLogger("dev.kvorum");
  private final List<String> lines = new ArrayList<>();

  Warnings() {
    start();
    logger.setLevel(Level.WARN);
    logger.setAdditive(false);
    logger.addAppender(this);
  }

  @Override
  protected synchronized void append(ILoggingEvent event) {
    if (!OF_EXPIRED_TOKENS.contains(event.getMessage())) {
      lines.add(event.getLevel() + " " + event.getFormattedMessage() + " " + event.getKeyValuePairs());
    }
  }

  /// The lines since the last call.
  synchronized List<String> take() {
    List<String> taken = List.copyOf(lines);
    lines.clear();
    return taken;
  }

  @Override
  public void close() {
    logger.detachAppender(this);
    logger.setAdditive(true);
    logger.setLevel(null);
  }
}
