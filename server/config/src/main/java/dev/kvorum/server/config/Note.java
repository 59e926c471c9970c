package dev.kvorum.server.config;

import java.util.ArrayList;
import java.util.List;

/// A log line that is produced while the configuration is read, before logging is set up.
///
/// @param fields keys and values in turn
public record Note(Level level, String message, List<Object> fields) {
  /// The severity. FATAL is the last line of the process.
  public enum Level {
    INFO,
    WARN,
    FATAL
  }

  static Note info(String message, Object... fields) {
    return new Note(Level.INFO, message, List.of(fields));
  }

  static Note warn(String message, Object... fields) {
    return new Note(Level.WARN, message, List.of(fields));
  }

  static Note fatal(String message, Object... fields) {
    return new Note(Level.FATAL, message, List.of(fields));
  }

  /// `notes` and one more.
  static List<Note> plus(List<Note> notes, Note... more) {
    List<Note> all = new ArrayList<>(notes);
    all.addAll(List.of(more));
    return List.copyOf(all);
  }
}
