package dev.kvorum.utl;

import dev.kvorum.cli.Terminal;
import dev.kvorum.env.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A directory that only this user can read, and that is deleted at the end.
record TemporaryDirectory(Disk disk, Path path) implements AutoCloseable {
  static TemporaryDirectory in(Disk disk, Path parent) throws IOException {
    return new TemporaryDirectory(disk, Files.createTempDirectory(parent, "kvorum-backup-"));
  }

  /// @param parent if empty, `$TMPDIR` or `/tmp`
  static TemporaryDirectory in(Disk disk, String parent, Terminal terminal) throws IOException {
    String chosen = parent.isEmpty() ? terminal.variables().getOrDefault("TMPDIR", "") : parent;
    return in(disk, Database.path(chosen.isEmpty() ? "/tmp" : chosen));
  }

  @Override
  public void close() throws IOException {
    disk.deleteTree(path);
  }
}
