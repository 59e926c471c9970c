package dev.kvorum.env;

import static dev.kvorum.env.BlockMapping.BLOCK_BYTES;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An open file of a [PortableDisk]. All handles of the file share its channels, which stay open until the last handle
/// is closed: closing any descriptor of the file would release its `fcntl` lock.
final class PortableContent extends FileContent {
  private final PortableDisk disk;
  private final Object key;
  private final BlockCache cache = new BlockCache();

  /// The channels and the mark, in the order of their opening. Guarded by `disk`, like `handles`.
  private final List<Closeable> resources = new ArrayList<>();

  private int handles;
  private volatile boolean writable;

  /// The channel that was opened last.
  private volatile BlockingChannel channel;

  /// The absolute name, which follows the renames of `disk`.
  private volatile Path path;

  /// Whether `disk` has given the name to another file.
  private volatile boolean superseded;

  /// Null until the file is mapped, which only a db is. Guarded by `this`.
  private @Nullable ForeignChangeCheck check;

  private @Nullable FileLock lock;

  /// @param mark null if `channel` is read-only
  PortableContent(PortableDisk disk, Object key, Path path, BlockingChannel channel, @Nullable WriterMark mark) {
    this.disk = disk;
    this.key = key;
    this.path = path.toAbsolutePath();
    this.channel = channel;
    use(channel, mark);
  }

  /// Uses `opened` from now on.
  void use(BlockingChannel opened, @Nullable WriterMark mark) {
    channel = opened;
    resources.add(opened);
    if (mark != null) {
      resources.add(mark);
      writable = true;
    }
  }

  boolean isWritable() {
    return writable;
  }

  FileHandle newHandle(Path name, boolean forWriting) {
    handles++;
    return new FileHandle(name, this, forWriting);
  }

  Path path() {
    return path;
  }

  /// Called after each rename of `disk`, with absolute paths.
  void renamed(Path from, Path to) {
    if (path.equals(from)) {
      path = to;
    } else if (path.equals(to)) {
      superseded = true;
    }
  }

  /// Whether another program has given the name to another file.
  boolean isReplaced() throws IOException {
    synchronized (disk) {
      return !superseded && disk.exists(path) && !disk.identity(path).equals(key);
    }
  }

  @Override
  synchronized DiskFile.Mapping map(long length, Runnable onClose) throws IOException {
    if (check == null) {
      check = new ForeignChangeCheck(this);
    }
    return super.map(length, onClose);
  }

  @Override
  int read(ByteBuffer target, long position) throws IOException {
    return channel.read(target, position);
  }

  @Override
  void write(ByteBuffer source, long position) throws IOException {
    change(position, position + source.remaining(), () -> channel.write(source, position));
  }

  @FunctionalInterface
  private interface Change {
    void run() throws IOException;
  }

  /// Makes a change to the bytes from `start` to `end`, exclusive.
  private synchronized void change(long start, long end, Change change) throws IOException {
    if (check != null) {
      check.beforeChange(start);
    }
    try {
      change.run();
    } finally {
      cache.invalidate(start / BLOCK_BYTES, (end - 1) / BLOCK_BYTES);
      if (check != null) {
        check.afterChange(start);
      }
    }
  }

  @Override
  long size() throws IOException {
    return channel.channel().size();
  }

  @Override
  long writtenSize() throws IOException {
    return size();
  }

  @Override
  void resize(long size) throws IOException {
    long old = size();
    if (size > old) {
      write(ByteBuffer.allocate(1), size - 1);
    } else if (size < old) {
      change(size, old, () -> channel.channel().truncate(size));
    }
  }

  @Override
  void sync() throws IOException {
    channel.channel().force(false);
  }

  @Override
  byte[] block(long index) throws IOException {
    byte[] cached = cache.get(index);
    return cached != null ? cached : load(index);
  }

  private byte[] load(long index) throws IOException {
    long version = cache.version();
    ByteBuffer block = readPadded(index * BLOCK_BYTES, BLOCK_BYTES);
    if (block.position() == 0) {
      throw new EOFException(path + " ends before offset " + index * BLOCK_BYTES);
    }
    cache.put(index, block.array(), version);
    return block.array();
  }

  /// Reads past the cache. The position of the result is the number of bytes read, and zeros follow them.
  ByteBuffer readPadded(long position, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    for (int count = 0; count >= 0 && bytes.hasRemaining(); ) {
      count = read(bytes, position + bytes.position());
    }
    return bytes;
  }

  @Override
  boolean isInMemory(long index) {
    return cache.get(index) != null;
  }

  @Override
  boolean tryProcessLock(boolean exclusive) throws IOException {
    releaseProcessLock();
    try {
      lock = channel.channel().tryLock(0, Long.MAX_VALUE, !exclusive);
    } catch (OverlappingFileLockException heldInThisJvm) {
      return false;
    }
    if (lock != null && KernelLocks.isFlocked(path, exclusive)) {
      releaseProcessLock();
    }
    return lock != null;
  }

  @Override
  void releaseProcessLock() throws IOException {
    FileLock held = lock;
    lock = null;
    if (held != null) {
      held.release();
    }
  }

  @Override
  void handleClosed() throws IOException {
    synchronized (disk) {
      if (--handles == 0) {
        disk.forget(key);
        closeFrom(0);
      }
    }
  }

  private void closeFrom(int index) throws IOException {
    if (index < resources.size()) {
      try {
        resources.get(index).close();
      } finally {
        closeFrom(index + 1);
      }
    }
  }
}
