package dev.kvorum.daemon.log;

import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/// Levels above error, which slf4j has no words for: log at error with one of these markers.
public final class LogMarkers {
  /// The process ends with this line.
  public static final Marker FATAL = MarkerFactory.getMarker("fatal");

  /// A bug has stopped the running work.
  public static final Marker PANIC = MarkerFactory.getMarker("panic");

  /// Used with another marker: omit the stack trace, because the message is sufficient.
  public static final Marker NO_STACK = MarkerFactory.getMarker("no-stack");

  private LogMarkers() {}
}
