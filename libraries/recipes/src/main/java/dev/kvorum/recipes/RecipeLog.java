package dev.kvorum.recipes;

import dev.kvorum.client.rpc.LogText;
import java.lang.System.Logger.Level;

/// The log lines of one recipe.
///
/// @param kind such as `cache`
/// @param name its key or prefix
record RecipeLog(String kind, String name) {
  private static final System.Logger LOG = System.getLogger(RecipeLog.class.getPackageName());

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

  private String line(String message) {
    return LogText.printable(kind + " \"" + name + "\": " + message);
  }
}
