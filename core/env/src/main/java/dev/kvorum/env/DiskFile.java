package dev.kvorum.env;

import java.io.IOException;
import java.nio.ByteBuffer;

/// One open file. Reads and writes name their position; there is no cursor. Not interrupted: storage loops never are.
public interface DiskFile extends ReadableFile, AutoCloseable {
  /// Like [#read], but from the device, and without a change of the page cache. Where the file system or this disk
  /// cannot do that, it is the same as [#read]. One thread at a time.
  default int readFromDevice(ByteBuffer dst, long position) throws IOException {
    return read(dst, position);
  }

  /// Writes all of `src`, extending the file if need be.
  void write(ByteBuffer src, long position) throws IOException;

  /// Writes the buffers one behind another, all of each.
  default void write(ByteBuffer[] sources, long position) throws IOException {
    for (ByteBuffer source : sources) {
      int length = source.remaining();
      write(source, position);
      position += length;
    }
  }

  /// Writes zeros that many small writes will replace.
  default void writeZeros(long position, int length) throws IOException {
    write(ByteBuffer.allocate(length), position);
  }

  /// From where on the file is known to be zeros without being read: blocks that are reserved, and holes. Its size,
  /// where the file system does not tell.
  default long writtenSize() throws IOException {
    return size();
  }

  /// Sets the length; growth reads as zeros (sparse).
  void resize(long size) throws IOException;

  /// Reserves blocks up to `size`, extending the file with zeros.
  ///
  /// @throws IOException also when the disk is full, before any data depends on the space
  void allocate(long size) throws IOException;

  /// fdatasync: bytes and length are durable when it returns. A failure is final: never retry, stop the member.
  void sync() throws IOException;

  /// Has the device begin to write what has changed, so that the next [#sync] is shorter. It promises nothing, and
  /// leaves failures to that sync.
  default void prepareSync() throws IOException {}

  /// A read-only shared view of the first `length` bytes, which may reach past the end; bytes written later show
  /// through. Reading past the file's end is an error, as it is with mmap.
  Mapping map(long length) throws IOException;

  /// Whether the process can spare `length` bytes of address space for a view that reaches far past the end.
  default boolean canMapAhead(long length) {
    return true;
  }

  /// BSD `flock`, what bbolt uses. The record lock of another opening may exclude it, too.
  ///
  /// @return false when another holder excludes it
  boolean tryFlock(boolean exclusive) throws IOException;

  /// An exclusive open-file-description record lock on the whole file, what etcd's WAL uses; held until close.
  ///
  /// @return false when another holder excludes it
  boolean tryRecordLock() throws IOException;

  /// Says that the file has lost its name. The last close of such a file, or of a mapping, frees its cached pages and
  /// its blocks, which takes seconds for many gigabytes. From now on neither close has to wait for that.
  default void markDeleted() {}

  @Override
  void close() throws IOException;

  /// A mapped view, which any thread may read. The caller closes it after its last reader is gone. It keeps the file
  /// open and locked until then.
  ///
  /// A read throws [IllegalStateException] after the close, and [IndexOutOfBoundsException] outside the view.
  interface Mapping extends AutoCloseable {
    /// The length of the view in bytes.
    long size();

    byte getByte(long at);

    /// Little-endian, at any alignment.
    int getInt(long at);

    /// Little-endian, at any alignment.
    long getLong(long at);

    void copy(long from, byte[] target, int at, int length);

    /// Leaves the position of `target` as it is.
    default void copy(long from, ByteBuffer target, int at, int length) {
      byte[] part = new byte[Math.min(length, 1 << 16)];
      for (int done = 0, count; done < length; done += count) {
        count = Math.min(part.length, length - done);
        copy(from + done, part, 0, count);
        target.put(at + done, part, 0, count);
      }
    }

    /// Whether these bytes can be read now without waiting for the disk.
    default boolean isAtHand(long from, long length) {
      return true;
    }

    /// Brings these bytes into memory with a small read. Linux answers a page fault with a read of up to several
    /// megabytes, which is wasted if the file does not fit into the memory. A series of adjacent calls reads ahead.
    default void load(long from, long length) {}

    @Override
    void close();
  }
}
