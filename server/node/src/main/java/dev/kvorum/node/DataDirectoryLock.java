package dev.kvorum.node;

import dev.kvorum.bolt.FileLockedException;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.wal.WalException;
import dev.kvorum.wal.WalReading;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts a member only when no other server or tool uses its data directory.
///
/// Nothing is read or cleaned up earlier, because the other user may be in the middle of changing the files.
public final class DataDirectoryLock {
  private static final Logger LOG = LoggerFactory.getLogger(DataDirectoryLock.class);

  /// As bbolt.
  private static final long RETRY_MILLIS = 50;

  private DataDirectoryLock() {}

  @FunctionalInterface
  interface Start<T> {
    T start() throws IOException;
  }

  /// @throws IOException if the directory is in use and `settings` do not allow waiting
  static <T> T whenFree(Disk disk, NodeSettings settings, Start<T> member) throws IOException {
    Path database = settings.member().dbFile();
    for (boolean told = false; ; told = true) {
      // The portable disk may miss etcd's lock on the db, but not the one on the WAL.
      if (isFree(disk, database) && !WalReading.isLocked(disk, settings.member().walDir())) {
        try {
          return member.start();
        } catch (FileLockedException anotherWaitedToo) {
          // and was faster
        } catch (WalException e) {
          if (e.reason() != WalException.Reason.LOCKED) {
            throw e;
          }
        }
      }
      if (!settings.waitsForLock()) {
        throw new IOException(
            "data directory " + settings.member().dataDir() + " is in use by another member or program");
      }
      if (!told) {
        LOG.atWarn().addKeyValue("path", database.toString())
            .log("db file is flocked by another process; waiting for its end");
      }
      pause();
    }
  }

  private static boolean isFree(Disk disk, Path database) throws IOException {
    if (!disk.exists(database)) {
      return true;
    }
    try (DiskFile file = disk.open(database, Disk.OpenMode.WRITE)) {
      return file.tryFlock(true);
    }
  }

  private static void pause() throws InterruptedIOException {
    try {
      Thread.sleep(RETRY_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while another process has the data directory");
    }
  }
}
