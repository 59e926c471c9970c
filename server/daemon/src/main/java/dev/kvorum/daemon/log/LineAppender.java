package dev.kvorum.daemon.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import dev.kvorum.node.log.LineWriter;
import java.nio.channels.WritableByteChannel;
import org.slf4j.event.KeyValuePair;

/// Makes lines of events and leaves them to a [LineWriter].
final class LineAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
  /// More than a disk in use takes, less than a supervisor gives.
  private static final long END_MILLIS_MAX = 500;

  private final ZapEncoder encoder;
  private final LineWriter writer;

  LineAppender(LoggerContext context, ZapEncoder encoder, WritableByteChannel output) {
    setContext(context);
    this.encoder = encoder;
    Logger logger = context.getLogger(LineWriter.class);
    this.writer = new LineWriter(output, lost -> encoder.encode(lossOf(logger, lost)));
  }

  private static LoggingEvent lossOf(Logger logger, long lines) {
    LoggingEvent event =
        new LoggingEvent(
            LineAppender.class.getName(), logger, Level.WARN, "log lines could not be written", null, null);
    event.addKeyValuePair(new KeyValuePair("count", lines));
    return event;
  }

  @Override
  protected void append(ILoggingEvent event) {
    writer.add(encoder.encode(event));
  }

  @Override
  public void stop() {
    super.stop();
    writer.end(END_MILLIS_MAX);
  }
}
