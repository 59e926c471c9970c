package dev.kvorum.sim;

import java.io.PrintWriter;
import java.io.StringWriter;

/// A violation that a judge has found. It ends the run.
///
/// @param judge the name of the violated property
public record Finding(String judge, String message) {
  /// What was thrown and where, for a message.
  public static String stackOf(Throwable thrown) {
    StringWriter text = new StringWriter();
    thrown.printStackTrace(new PrintWriter(text));
    return text.toString();
  }

  /// Thrown by the strand that detects a violation, and recorded by the run's main loop.
  public static final class Found extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final transient Finding finding;

    public Found(String judge, String message) {
      super(judge + ": " + message);
      this.finding = new Finding(judge, message);
    }

    public Finding finding() {
      return finding;
    }
  }
}
