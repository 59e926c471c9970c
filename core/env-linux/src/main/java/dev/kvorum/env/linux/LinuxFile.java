package dev.kvorum.env.linux;

import dev.kvorum.env.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/// Reads and writes by [FileChannel]; locks and maps by a descriptor of its own, opened when first needed.
final class LinuxFile implements DiskFile {
  private static final int NO_DESCRIPTOR = -1;
  private static final int SYNC_FILE_RANGE_WRITE = 2;
  private static final int ZEROS_BYTES = 1 << 20;
  private static final ByteBuffer ZERO_PAGE = ByteBuffer.allocateDirect(4096).asReadOnlyBuffer();
  private static final long BACKGROUND_CLOSE_BYTES_MIN = 64 << 20;

  private final Path path;
  private final FileChannel channel;
  private final boolean writable;
  private int descriptor = NO_DESCRIPTOR;
  private volatile boolean closesInBackground;

  LinuxFile(Path path, FileChannel channel, boolean writable) {
    this.path = path;
    this.channel = channel;
    this.writable = writable;
  }

  @Override
  public Path path() {
    return path;
  }

  @Override
  public int read(ByteBuffer dst, long position) throws IOException {
    return channel.read(dst, position);
  }

  @Override
  public int readFromDevice(ByteBuffer dst, long position) throws IOException {
    int count = channel.isOpen() ? DirectRead.read(descriptor(), dst, position) : DirectRead.REFUSED;
    return count == DirectRead.REFUSED ? read(dst, position) : count;
  }

  @Override
  public void write(ByteBuffer src, long position) throws IOException {
    while (src.hasRemaining()) {
      position += channel.write(src, position);
    }
  }

  /// A large write makes Linux cache the file in large units. It would count a whole unit as written for each later
  /// small write (`write_bytes` in `/proc/PID/io`).
  @Override
  public void writeZeros(long position, int length) throws IOException {
    ByteBuffer zeros = ZERO_PAGE.duplicate();
    for (int done = 0; done < length; done += zeros.capacity()) {
      write(zeros.clear().limit(Math.min(zeros.capacity(), length - done)), position + done);
    }
  }

  @Override
  public long size() throws IOException {
    return channel.size();
  }

  @Override
  public long writtenSize() throws IOException {
    return Posix.endOfData(descriptor()).orElse(size());
  }

  @Override
  public void resize(long size) throws IOException {
    long old = channel.size();
    if (size < old) {
      channel.truncate(size);
    } else if (size > old) {
      channel.write(ByteBuffer.wrap(new byte[1]), size - 1);
    }
  }

  @Override
  public void allocate(long size) throws IOException {
    if (Posix.allocate(descriptor(), size, path)) {
      return;
    }
    for (long at = channel.size(); at < size; at += ZEROS_BYTES) {
      writeZeros(at, (int) Math.min(ZEROS_BYTES, size - at));
    }
  }

  @Override
  public void sync() throws IOException {
    channel.force(false);
  }

  @Override
  public void prepareSync() throws IOException {
    Posix.call("sync_file_range", descriptor(), 0, 0, SYNC_FILE_RANGE_WRITE);
  }

  @Override
  public Mapping map(long length) throws IOException {
    Arena scope = Arena.ofShared();
    MemorySegment segment = Posix.map(descriptor(), length, path, scope);
    return new NativeMapping(segment, new PageCache(descriptor()), () -> unmap(scope));
  }

  /// The JVM takes up to half of a limit, and a defragmentation or a snapshot maps further files.
  @Override
  public boolean canMapAhead(long length) {
    return length <= Posix.addressSpaceBytesMax() / 8;
  }

  private void unmap(Arena scope) {
    if (closesInBackground) {
      closeInBackground(scope::close);
    } else {
      scope.close();
    }
  }

  @Override
  public void markDeleted() {
    try {
      closesInBackground = channel.size() >= BACKGROUND_CLOSE_BYTES_MIN;
    } catch (IOException e) {
      closesInBackground = false;
    }
  }

  /// Also takes a record lock, because a portable disk has only that kind.
  @Override
  public boolean tryFlock(boolean exclusive) throws IOException {
    if (!Posix.tryFlock(descriptor(), exclusive, path)) {
      return false;
    }
    if (Posix.tryRecordLock(descriptor(), exclusive && writable, path)) {
      return true;
    }
    Posix.releaseFlock(descriptor());
    return false;
  }

  @Override
  public boolean tryRecordLock() throws IOException {
    return Posix.tryRecordLock(descriptor(), true, path);
  }

  private int descriptor() throws IOException {
    if (descriptor == NO_DESCRIPTOR) {
      descriptor = Posix.open(path, writable);
    }
    return descriptor;
  }

  @Override
  public void close() throws IOException {
    if (closesInBackground) {
      closeInBackground(this::closeNow);
    } else {
      closeNow();
    }
  }

  private synchronized void closeNow() throws IOException {
    if (descriptor != NO_DESCRIPTOR) {
      Posix.close(descriptor);
      descriptor = NO_DESCRIPTOR;
    }
    channel.close();
  }

  private static void closeInBackground(Closeable deleted) {
    Runnable close =
        () -> {
          try {
            deleted.close();
          } catch (IOException e) {
            // The file is deleted, so no data depends on the close.
          }
        };
    Thread.ofPlatform().name("close-deleted-file").daemon().start(close);
  }
}
