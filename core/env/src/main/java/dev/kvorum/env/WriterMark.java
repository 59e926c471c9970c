package dev.kvorum.env;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Tells the whole JVM, across class loaders, that a [PortableDisk] has a file open for writing.
///
/// A process loses its `fcntl` lock on a file when it closes any descriptor of that file. A second disk in the JVM must
/// therefore learn that the file is in use without opening it. The JDK keeps one table of file locks for the JVM, and
/// refuses overlapping locks even if they are shared. The mark is an entry in that table: a shared lock on the file's
/// directory, on the byte whose offset is the file's inode number. It has no effect on other processes.
final class WriterMark implements Closeable {
  /// A monitor that hides the brief lock of [#isSet]. A string literal is one object in all class loaders.
  private static final Object TABLE = "dev.kvorum.env.WriterMark";

  /// Null where a directory cannot be opened or locked. The file is then unmarked.
  private final @Nullable FileChannel directory;

  private WriterMark(@Nullable FileChannel directory) {
    this.directory = directory;
  }

  /// @return null when the file has a mark already
  static @Nullable WriterMark trySet(Path file) throws IOException {
    FileChannel directory = null;
    try {
      Path real = file.toRealPath();
      long inode = (Long) Files.getAttribute(real, "unix:ino");
      directory = FileChannel.open(Objects.requireNonNullElse(real.getParent(), real), StandardOpenOption.READ);
      synchronized (TABLE) {
        directory.tryLock(inode & (Long.MAX_VALUE >> 1), 1, true);
      }
      return new WriterMark(directory);
    } catch (OverlappingFileLockException marked) {
      new WriterMark(directory).close();
      return null;
    } catch (IOException | UnsupportedOperationException absentOrUnsupported) {
      return new WriterMark(directory);
    }
  }

  static boolean isSet(Path file) throws IOException {
    synchronized (TABLE) {
      try (WriterMark mark = trySet(file)) {
        return mark == null;
      }
    }
  }

  @Override
  public void close() throws IOException {
    if (directory != null) {
      directory.close();
    }
  }
}
