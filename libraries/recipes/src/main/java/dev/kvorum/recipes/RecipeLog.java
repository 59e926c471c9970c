package dev.kvorum.recipes;

import java.lang.System.Logger.Level;

/// The log lines of one recipe.
///
/// @param kind such as `cache`
/// @param name its key or prefix
record RecipeLog(String kind, String name) {
  private static final System.Logger LOG = System.getLogger(RecipeLog.class.getPackageName());
  private static final int LINE_CHARS_MAX = 1_000;

  void info(String message) {
    LOG.log(Level.INFO, line(message));
  }

  void warn(String message) {
    LOG.log(Level.WARNING, line(message));
  }

  /// With a stack trace, for an exception from the application's code.
  void warn(String message, Throwable thrown) {
    LOG.log(Level.WARNING, line(message), thrown);
  }

  /// Keys and values can be long, and can contain line breaks.
  private String line(String message) {
    String line = kind + " \"" + name + "\": " + message;
    return line.substring(0, Math.min(line.length(), LINE_CHARS_MAX)).replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?");
  }
}
