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

  private volatile Path path;
  private @Nullable FileLock lock;

  /// @param mark null if `channel` is read-only
  PortableContent(PortableDisk disk, Object key, Path path, BlockingChannel channel, @Nullable WriterMark mark) {
    this.disk = disk;
    this.key = key;
    this.path = path;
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
    path = name;
    return new FileHandle(name, this, forWriting);
  }

  @Override
  int read(ByteBuffer target, long position) throws IOException {
    return channel.read(target, position);
  }

  @Override
  void write(ByteBuffer source, long position) throws IOException {
    long end = position + source.remaining();
    try {
      channel.write(source, position);
    } finally {
      cache.invalidate(position / BLOCK_BYTES, (end - 1) / BLOCK_BYTES);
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
      try {
        channel.channel().truncate(size);
      } finally {
        cache.invalidate(size / BLOCK_BYTES, old / BLOCK_BYTES);
      }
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
    ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    for (int count = 0; count >= 0 && block.hasRemaining(); ) {
      count = read(block, index * BLOCK_BYTES + block.position());
    }
    if (block.position() == 0) {
      throw new EOFException(path + " ends before offset " + index * BLOCK_BYTES);
    }
    cache.put(index, block.array(), version);
    return block.array();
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
