package dev.kvorum.server.debug;

import java.util.List;

/// The level of the process's log, which `/debug/log-level` shows and changes.
///
/// The page works if SLF4J's logger factory implements this interface, as the factory of the process `etcd` does. The
/// page leaves the logging of any other program alone.
public interface LogLevel {
  /// The levels that can be set while the process runs.
  List<String> NAMES = List.of("debug", "info", "warn", "error");

  /// The lowest level that is written.
  String level();

  /// @return false if `level` is not one of [#NAMES]
  boolean setLevel(String level);
}
