package dev.kvorum.simdisk;

import dev.kvorum.env.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.CompletionHandler;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// A file or a directory of a [SimDisk] as a channel, with the operations that the portable disk uses. Like a real
/// channel, it may read or write fewer bytes than it was asked to.
final class SimChannel extends AsynchronousFileChannel {
  /// Whole sectors, so that a short write does not tear one.
  private static final int TRANSFER_BYTES_MAX = 16 << 10;

  private final SimDisk disk;
  private final Path path;
  private final @Nullable DiskFile file;
  private boolean open = true;

  /// @param file null for a directory
  SimChannel(SimDisk disk, Path path, @Nullable DiskFile file) {
    this.disk = disk;
    this.path = path;
    this.file = file;
  }

  private DiskFile file() {
    return Objects.requireNonNull(file, "a directory");
  }

  /// The part of `buffer` that one operation transfers.
  private static ByteBuffer part(ByteBuffer buffer, long position) {
    int room = TRANSFER_BYTES_MAX - (int) (position % TRANSFER_BYTES_MAX);
    return buffer.slice(buffer.position(), Math.min(buffer.remaining(), room));
  }

  @Override
  public Future<Integer> read(ByteBuffer target, long position) {
    try {
      int count = file().read(part(target, position), position);
      target.position(target.position() + Math.max(0, count));
      return CompletableFuture.completedFuture(count);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public Future<Integer> write(ByteBuffer source, long position) {
    try {
      ByteBuffer part = part(source, position);
      file().write(part, position);
      source.position(source.position() + part.capacity());
      return CompletableFuture.completedFuture(part.capacity());
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public long size() throws IOException {
    return file().size();
  }

  @Override
  public AsynchronousFileChannel truncate(long size) throws IOException {
    if (size < size()) {
      file().resize(size);
    }
    return this;
  }

  @Override
  public void force(boolean metaData) throws IOException {
    if (file == null) {
      disk.syncDirectory(path);
    } else {
      file.sync();
    }
  }

  /// Always succeeds, because there is no other process.
  @Override
  public FileLock tryLock(long position, long size, boolean shared) {
    return new FileLock(this, position, size, shared) {
      @Override
      public boolean isValid() {
        return open;
      }

      @Override
      public void release() {}
    };
  }

  @Override
  public boolean isOpen() {
    return open;
  }

  @Override
  public void close() throws IOException {
    open = false;
    if (file != null) {
      file.close();
    }
  }

  @Override
  public <A> void read(ByteBuffer target, long position, A attachment, CompletionHandler<Integer, ? super A> handler) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <A> void write(ByteBuffer source, long position, A attachment, CompletionHandler<Integer, ? super A> handler) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <A> void lock(
      long position, long size, boolean shared, A attachment, CompletionHandler<FileLock, ? super A> handler) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<FileLock> lock(long position, long size, boolean shared) {
    throw new UnsupportedOperationException();
  }
}
