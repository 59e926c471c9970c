package dev.kvorum.utl.log;

import dev.kvorum.env.log.CallSite;
import dev.kvorum.env.log.JsonText;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.event.KeyValuePair;
import org.slf4j.event.Level;
import org.slf4j.event.LoggingEvent;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LoggingEventAware;

/// Writes a line for each event from info up: time, level, name if it has one, place in the code, message and fields,
/// between tabs. zap's console encoder, as etcd's tools set it up.
final class ConsoleLogger extends LegacyAbstractLogger implements LoggingEventAware {
  private static final long serialVersionUID = 1L;
  private static final StackWalker STACK = StackWalker.getInstance();

  ConsoleLogger(String name) {
    this.name = name;
  }

  @Override
  public boolean isTraceEnabled() {
    return false;
  }

  @Override
  public boolean isDebugEnabled() {
    return false;
  }

  @Override
  public boolean isInfoEnabled() {
    return true;
  }

  @Override
  public boolean isWarnEnabled() {
    return true;
  }

  @Override
  public boolean isErrorEnabled() {
    return true;
  }

  @Override
  public void log(LoggingEvent event) {
    write(
        event.getLevel(),
        MessageFormatter.basicArrayFormat(event.getMessage(), event.getArgumentArray()),
        event.getKeyValuePairs(),
        event.getThrowable());
  }

  @Override
  protected void handleNormalizedLoggingCall(
      Level level, @Nullable Marker marker, String message, Object @Nullable [] arguments, @Nullable Throwable thrown) {
    write(level, MessageFormatter.basicArrayFormat(message, arguments), null, thrown);
  }

  @Override
  protected @Nullable String getFullyQualifiedCallerName() {
    return null;
  }

  private void write(
      Level level, String message, @Nullable List<KeyValuePair> pairs, @Nullable Throwable thrown) {
    StringBuilder line = new StringBuilder(256);
    DateTimeFormatter.ISO_OFFSET_DATE_TIME.formatTo(OffsetDateTime.now(ZoneId.systemDefault()).withNano(0), line);
    line.append('\t').append(level.name().toLowerCase(Locale.ROOT)).append('\t');
    if (name.indexOf('.') < 0) {
      line.append(name).append('\t');
    }
    line.append(caller()).append('\t').append(message);
    String before = "\t{";
    if (pairs != null) {
      for (KeyValuePair pair : pairs) {
        JsonText.SPACED.field(line.append(before), pair.key, pair.value);
        before = JsonText.SPACED.comma();
      }
    }
    if (thrown != null) {
      JsonText.SPACED.field(line.append(before), "error", thrown);
      before = JsonText.SPACED.comma();
    }
    line.append(before.startsWith("\t") ? "\n" : "}\n");
    // as bytes: the stream's own encoding is the locale's
    System.err.writeBytes(line.toString().getBytes(StandardCharsets.UTF_8));
  }

  private static String caller() {
    return STACK.walk(
        frames ->
            frames
                .filter(frame -> !isOfLogging(frame.getClassName()))
                .findFirst()
                .map(frame -> CallSite.text(frame.toStackTraceElement()))
                .orElse("undefined"));
  }

  private static boolean isOfLogging(String type) {
    return type.startsWith("org.slf4j.") || type.startsWith("dev.kvorum.utl.log.");
  }
}
