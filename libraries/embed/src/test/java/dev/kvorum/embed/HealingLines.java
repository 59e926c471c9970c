package dev.kvorum.embed;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.kvorum.member.host.HealingLog;
import dev.kvorum.member.host.HealingStep;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/// Collects the log lines of the healing steps of all members during one test.
final class HealingLines extends AppenderBase<ILoggingEvent> implements BeforeEachCallback, AfterEachCallback {
  private final Logger logger = (Logger) LoggerFactory.getLogger(HealingLog.class);
  private final List<String> lines = new CopyOnWriteArrayList<>();

  List<String> of(HealingStep step) {
    return lines.stream().filter(line -> line.contains("healing-step=\"" + step.label() + "\"")).toList();
  }

  @Override
  protected void append(ILoggingEvent event) {
    lines.add(String.valueOf(event.getKeyValuePairs()));
  }

  @Override
  public void beforeEach(ExtensionContext test) {
    start();
    logger.setLevel(Level.INFO);
    logger.setAdditive(false);
    logger.addAppender(this);
  }

  @Override
  public void afterEach(ExtensionContext test) {
    logger.detachAppender(this);
    logger.setAdditive(true);
    logger.setLevel(null);
  }
}
