package dev.kvorum.node;

import dev.kvorum.bolt.FileLockedException;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.wal.WalException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Whoever starts on a directory in use, by a server or by a tool, waits for its end and takes over, as etcd does.
///
/// Nothing is read or tidied before: what lies there may be half of something that another process is about to finish.
public final class Succession {
  private static final Logger LOG = LoggerFactory.getLogger(Succession.class);

  /// As bbolt.
  private static final long RETRY_MILLIS = 50;

  private Succession() {}

  /// What needs the directory for itself.
  @FunctionalInterface
  interface Start<T> {
    T start() throws IOException;
  }

  /// @param database what its user holds locked
  static <T> T whenFree(Disk disk, Path database, Start<T> successor) throws IOException {
    for (boolean told = false; ; told = true) {
      if (isFree(disk, database)) {
        try {
          return successor.start();
        } catch (FileLockedException anotherWaitedToo) {
          // and was faster
        } catch (WalException e) {
          if (e.reason() != WalException.Reason.LOCKED) {
            throw e;
          }
        }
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
