package dev.kvorum.utl;

import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.bolt.FileLockedException;
import dev.kvorum.cli.Invocation;
import dev.kvorum.env.Disk;
import dev.kvorum.env.Failpoints;
import dev.kvorum.env.FailureReason;
import dev.kvorum.server.config.GoPath;
import dev.kvorum.server.config.ValueException;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.wal.WalException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/// A member's database as the command line names it, with the wait for its file lock.
///
/// @param patienceNanos how long to wait; 0 for ever
record Database(Path file, long patienceNanos) {
  /// As bbolt.
  private static final long RETRY_MILLIS = 50;

  /// Needs the database for itself.
  @FunctionalInterface
  interface Use<T> {
    /// @throws FileLockedException when another process has locked it
    T begin() throws IOException;
  }

  /// @param name as given
  /// @throws IOException when there is no such file
  static Database ofFile(String name, Invocation call) throws IOException {
    return existing(path(name), call);
  }

  /// The one in `--data-dir`.
  static Database ofDirectory(Invocation call) throws IOException {
    return existing(directory(call).resolve("member").resolve("snap").resolve("db"), call);
  }

  /// `--data-dir` as a server would find it.
  static Path directory(Invocation call) throws IOException {
    try {
      return GoPath.directory(call.text("data-dir"));
    } catch (ValueException e) {
      throw new IOException(e.getMessage());
    }
  }

  static Path path(String name) throws IOException {
    try {
      return GoPath.of(name);
    } catch (ValueException e) {
      throw new IOException(e.getMessage());
    }
  }

  private static Database existing(Path file, Invocation call) throws IOException {
    try {
      Files.getLastModifiedTime(file);
    } catch (IOException e) {
      throw new IOException("stat " + file + ": " + FailureReason.of(e));
    }
    if (Files.isDirectory(file)) {
      throw new IOException("read " + file + ": is a directory");
    }
    return new Database(file, call.flags().duration("timeout").toNanos());
  }

  /// Opens the database of a data directory for writing. Checksums that the directory has are verified and updated.
  Backend openInDirectory(Disk disk) throws IOException, InterruptedException {
    Path checksumFile = Objects.requireNonNull(file.getParent()).resolveSibling("db-checksums");
    Path existing = disk.exists(checksumFile) ? checksumFile : null;
    return whenFree(() -> Backend.open(disk, file, BoltOptions.defaults(), Failpoints.NONE, existing));
  }

  /// Retries `use` until no other process holds a conflicting lock.
  <T> T whenFree(Use<T> use) throws IOException, InterruptedException {
    long begun = System.nanoTime();
    while (true) {
      try {
        return use.begin();
      } catch (FileLockedException e) {
        requirePatience(begun);
      } catch (WalException e) {
        if (e.reason() != WalException.Reason.LOCKED) {
          throw e;
        }
        requirePatience(begun);
      }
      Thread.sleep(RETRY_MILLIS);
    }
  }

  private void requirePatience(long begun) throws IOException {
    if (patienceNanos > 0 && System.nanoTime() - begun >= patienceNanos) {
      throw new IOException("timeout: " + file + " is in use, most likely by a server");
    }
  }
}
