package dev.kvorum.env;

import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;

/// The machine's file system, by the JDK's file API alone. [Disks#portable] creates it. Thread-safe.
///
/// It differs from the Linux disk in these ways (ADR 15):
///
/// - A mapping reads the file through a [BlockCache]. The JDK can neither unmap a file nor map beyond its end.
/// - [DiskFile#allocate] reserves no blocks.
/// - Both kinds of lock are `fcntl` locks. On Linux, they do not exclude a Go program that calls `flock` later.
///   [ForeignChangeCheck] limits the damage.
/// - The process loses a lock if other code in it opens and closes the locked file.
/// - While this disk has a file open for writing, other disks in the JVM cannot use the file: see [WriterMark].
///
/// The power-failure tests override the protected methods to put a simulated disk below this one.
public class PortableDisk extends LocalDisk {
  /// The open files, by [#identity].
  private final Map<Object, PortableContent> openFiles = new HashMap<>();

  protected PortableDisk() {}

  @Override
  public final synchronized DiskFile open(Path file, OpenMode mode) throws IOException {
    boolean forWriting = mode != OpenMode.READ;
    if (mode == OpenMode.CREATE_NEW || (mode == OpenMode.CREATE && !exists(file))) {
      create(file, mode);
    }
    Object key = identity(file);
    PortableContent content = openFiles.get(key);
    if (content != null && (content.isWritable() || !forWriting)) {
      return content.newHandle(file, forWriting);
    }
    WriterMark mark = forWriting ? WriterMark.trySet(file) : null;
    if (forWriting ? mark == null : WriterMark.isSet(file)) {
      return new InaccessibleFile(file);
    }
    BlockingChannel channel;
    try {
      channel = new BlockingChannel(openChannel(file, forWriting ? OpenMode.WRITE : OpenMode.READ));
    } catch (IOException | RuntimeException e) {
      if (mark != null) {
        mark.close();
      }
      if (content == null) {
        forget(key);
      }
      throw e;
    }
    if (content == null) {
      content = new PortableContent(this, key, file, channel, mark);
      openFiles.put(key, content);
    } else {
      content.use(channel, mark);
    }
    return content.newHandle(file, forWriting);
  }

  /// Never opens a file that exists, because the close would release its lock.
  private void create(Path file, OpenMode mode) throws IOException {
    try {
      openChannel(file, OpenMode.CREATE_NEW).close();
    } catch (FileAlreadyExistsException e) {
      if (mode == OpenMode.CREATE_NEW) {
        throw e;
      }
    }
  }

  @Override
  public final synchronized void rename(Path from, Path to) throws IOException {
    move(from, to);
    openFiles.values().forEach(content -> content.renamed(from.toAbsolutePath(), to.toAbsolutePath()));
  }

  protected void move(Path from, Path to) throws IOException {
    super.rename(from, to);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    try (AsynchronousFileChannel channel = openChannel(directory, OpenMode.READ)) {
      channel.force(true);
    }
  }

  /// Opens a file or a directory.
  protected AsynchronousFileChannel openChannel(Path path, OpenMode mode) throws IOException {
    return AsynchronousFileChannel.open(path, options(mode), new BlockingChannel.SameThread(), FILE_MODE);
  }

  /// A value that is equal for all names of one file.
  protected Object identity(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
  }

  synchronized void forget(Object key) {
    openFiles.remove(key);
  }
}
