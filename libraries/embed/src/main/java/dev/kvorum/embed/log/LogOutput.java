package dev.kvorum.embed.log;

import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/// One named logger of the application's logging.
interface LogOutput {
  boolean isEnabled(Level level);

  /// @param line the complete text, which is not a pattern
  void write(Level level, String line, @Nullable Throwable cause);
}
