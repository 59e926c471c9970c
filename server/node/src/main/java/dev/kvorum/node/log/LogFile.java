package dev.kvorum.node.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A file that lines are appended to, reopened after a failure, and when its path names another file, such as after
/// `logrotate` or a remount.
///
/// Written by one thread at a time, a line at a time.
public final class LogFile implements WritableByteChannel {
  private static final Set<StandardOpenOption> OPTIONS =
      Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND);

  private final Path path;
  private final FileAttribute<?>[] whenCreated;
  private @Nullable FileChannel channel;
  private @Nullable Object opened;

  /// @param whenCreated the rights that the file is created with
  /// @throws IOException when it cannot be opened now; later, each write tries again
  public LogFile(Path path, FileAttribute<?>... whenCreated) throws IOException {
    this.path = path;
    this.whenCreated = whenCreated;
    current();
  }

  @Override
  public int write(ByteBuffer line) throws IOException {
    if (line.position() == 0 && channel != null && !Objects.equals(identity(), opened)) {
      close();
    }
    try {
      return current().write(line);
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  long size() throws IOException {
    return current().size();
  }

  private FileChannel current() throws IOException {
    FileChannel current = channel;
    if (current == null) {
      current = FileChannel.open(path, OPTIONS, whenCreated);
      channel = current;
      opened = identity();
    }
    return current;
  }

  /// @return null when there is no such file
  private @Nullable Object identity() {
    try {
      return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    } catch (IOException gone) {
      return null;
    }
  }

  @Override
  public boolean isOpen() {
    return channel != null;
  }

  @Override
  public void close() throws IOException {
    FileChannel last = channel;
    channel = null;
    if (last != null) {
      last.close();
    }
  }
}
