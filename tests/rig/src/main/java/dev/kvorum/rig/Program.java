package dev.kvorum.rig;

import dev.kvorum.testing.Repository;
import java.nio.file.Path;
import java.util.List;

/// A server that takes etcd's flags.
///
/// @param name for reports
/// @param command the command line before the flags
public record Program(String name, List<String> command) {
  public Program(String name, Path executable) {
    this(name, List.of(executable.toString()));
  }

  /// See [Repository#server].
  public static Program underTest() {
    return new Program("kvorum", Repository.server());
  }

  public Path executable() {
    return Path.of(command.getFirst());
  }

  /// Such as "3.7.4".
  public String version() {
    return Commands.run(command.getFirst(), "--version").lines().findFirst().orElseThrow().replaceFirst(".* ", "");
  }

  @Override
  public String toString() {
    return name;
  }
}
