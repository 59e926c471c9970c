package dev.kvorum.sim;

import java.io.PrintWriter;
import java.io.StringWriter;

/// A judge has found something: the run ends.
///
/// @param judge who, by the name of the promise that was broken
public record Finding(String judge, String message) {
  /// What was thrown and where, for a message.
  public static String stackOf(Throwable thrown) {
    StringWriter text = new StringWriter();
    thrown.printStackTrace(new PrintWriter(text));
    return text.toString();
  }

  /// Thrown where a strand finds it; the run's top records it.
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
