package dev.kvorum.embed.log;

import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.event.KeyValuePair;
import org.slf4j.event.Level;
import org.slf4j.event.LoggingEvent;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NormalizedParameters;
import org.slf4j.spi.LoggingEventAware;

/// A logger of the code in the published jar. It passes each event as one line to a logger of the application.
///
/// A member writes dozens of lines at INFO when it starts. So the server's and Netty's INFO becomes DEBUG, and their
/// DEBUG becomes TRACE. Changes of the leader stay at INFO, and the lines of `embed` itself keep their level.
final class ForwardingLogger extends LegacyAbstractLogger implements LoggingEventAware {
  private static final String ROOT = "dev.kvorum.";
  private static final String RELOCATED = ROOT + "embed.internal.";

  /// The start of the messages by which a member reports an elected, changed or lost leader.
  private static final String LEADER_CHANGE = "raft.node: ";

  /// The starts of the warnings that become DEBUG: one about etcd's default setting, and Netty's on a machine with only
  /// a loopback interface. Netty uses the hardware address only for the IDs of its channels.
  private static final List<String> HARMLESS_WARNINGS =
      List.of("simple token is not cryptographically signed", "Failed to find a usable hardware address");

  private final LogOutput output;
  private final boolean keepsLevels;

  ForwardingLogger(String internalName, Function<String, LogOutput> outputs) {
    this.name = publicName(internalName);
    this.output = outputs.apply(name);
    this.keepsLevels = name.startsWith(ROOT + "embed.");
  }

  private static String publicName(String name) {
    if (name.startsWith(RELOCATED)) {
      return ROOT + name.substring(RELOCATED.length());
    }
    return name.startsWith(ROOT) ? name : ROOT + name;
  }

  @Override
  public boolean isTraceEnabled() {
    return output.isEnabled(Level.TRACE);
  }

  @Override
  public boolean isDebugEnabled() {
    return output.isEnabled(keepsLevels ? Level.DEBUG : Level.TRACE);
  }

  /// Also true if only the few lines that stay at INFO are written.
  @Override
  public boolean isInfoEnabled() {
    return output.isEnabled(Level.INFO);
  }

  @Override
  public boolean isWarnEnabled() {
    return output.isEnabled(Level.WARN);
  }

  @Override
  public boolean isErrorEnabled() {
    return output.isEnabled(Level.ERROR);
  }

  @Override
  public void log(LoggingEvent event) {
    NormalizedParameters call = NormalizedParameters.normalize(event);
    List<KeyValuePair> pairs = Objects.requireNonNullElse(event.getKeyValuePairs(), List.of());
    write(event.getLevel(), call.getMessage(), call.getArguments(), pairs, call.getThrowable());
  }

  @Override
  protected void handleNormalizedLoggingCall(
      Level level,
      @Nullable Marker marker,
      @Nullable String pattern,
      Object @Nullable [] arguments,
      @Nullable Throwable cause) {
    write(level, pattern, arguments, List.of(), cause);
  }

  @Override
  protected @Nullable String getFullyQualifiedCallerName() {
    return null;
  }

  private void write(
      Level internalLevel,
      @Nullable String pattern,
      Object @Nullable [] arguments,
      List<KeyValuePair> pairs,
      @Nullable Throwable cause) {
    String text = Objects.requireNonNullElse(pattern, "");
    Level level = publicLevel(internalLevel, text);
    if (output.isEnabled(level)) {
      String message = MessageFormatter.basicArrayFormat(text, arguments);
      output.write(level, LogLine.format(CurrentMember.name(), message, pairs), cause);
    }
  }

  private Level publicLevel(Level level, String pattern) {
    if (keepsLevels || pattern.startsWith(LEADER_CHANGE)) {
      return level;
    }
    return switch (level) {
      case ERROR -> level;
      case WARN -> HARMLESS_WARNINGS.stream().anyMatch(pattern::startsWith) ? Level.DEBUG : level;
      case INFO -> Level.DEBUG;
      case DEBUG, TRACE -> Level.TRACE;
    };
  }
}
