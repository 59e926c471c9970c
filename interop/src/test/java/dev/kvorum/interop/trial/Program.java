package dev.kvorum.interop.trial;

import java.nio.file.Path;

/// A server that can be a member of a cluster: ours, or an etcd.
///
/// @param name as reports call it
public record Program(String name, Path executable) {
  /// Such as "3.7.4".
  String version() {
    return Commands.run(executable.toString(), "--version").lines().findFirst().orElseThrow().replaceFirst(".* ", "");
  }

  @Override
  public String toString() {
    return name;
  }
}
