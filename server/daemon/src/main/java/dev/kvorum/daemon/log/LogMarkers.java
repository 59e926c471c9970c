package dev.kvorum.daemon.log;

import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/// Levels above error, which slf4j has no words for: log at error with one of these markers.
public final class LogMarkers {
  /// The process ends with this line.
  public static final Marker FATAL = MarkerFactory.getMarker("fatal");

  /// We are wrong somewhere, and what was running cannot go on.
  public static final Marker PANIC = MarkerFactory.getMarker("panic");

  /// Beside one of the others: the message says all, and places in the code would only hide it.
  public static final Marker NO_STACK = MarkerFactory.getMarker("no-stack");

  private LogMarkers() {}
}
