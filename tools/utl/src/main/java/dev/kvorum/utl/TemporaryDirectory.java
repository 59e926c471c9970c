package dev.kvorum.utl;

import dev.kvorum.cli.Terminal;
import dev.kvorum.env.Disk;
import dev.kvorum.env.FailureReason;
import dev.kvorum.env.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A directory that only this user can read, and that is deleted at the end, also after `SIGINT` or `SIGTERM`.
record TemporaryDirectory(Disk disk, Path path) implements AutoCloseable {
  static TemporaryDirectory in(Disk disk, Path parent) throws IOException {
    TemporaryDirectory directory = new TemporaryDirectory(disk, Files.createTempDirectory(parent, "kvorum-backup-"));
    Runtime.getRuntime().addShutdownHook(new Thread(directory::deleteAfterSignal));
    return directory;
  }

  /// The rename keeps the main thread, which still runs, from creating more files.
  private void deleteAfterSignal() {
    Path renamed = path.resolveSibling(path.getFileName() + ".deleted");
    try {
      if (disk.exists(path)) {
        disk.rename(path, renamed);
        disk.deleteTree(renamed);
      }
    } catch (IOException e) {
      System.err.println("cannot delete " + FailureReason.sentence(e));
    }
  }

  /// @param parent if empty, `$TMPDIR` or `/tmp`
  static TemporaryDirectory in(Disk disk, String parent, Terminal terminal) throws IOException {
    String chosen = parent.isEmpty() ? terminal.variables().getOrDefault("TMPDIR", "") : parent;
    return in(disk, Database.path(chosen.isEmpty() ? Platform.temporaryDirectory() : chosen));
  }

  @Override
  public void close() throws IOException {
    disk.deleteTree(path);
  }
}
