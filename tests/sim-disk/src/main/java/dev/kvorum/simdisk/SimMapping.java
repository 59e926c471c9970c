package dev.kvorum.simdisk;

import dev.kvorum.env.DiskFile;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/// A view of a file: memory of its own, into which everything written later is written too. What lies past the file's
/// last page, where a real map would not be readable, holds [#POISON].
final class SimMapping implements DiskFile.Mapping {
  static final byte POISON = (byte) 0xDB;

  /// So far past the end poison is laid; a map may reach very much farther.
  private static final long POISON_BYTES_MAX = 1 << 20;

  private static final long PAGE_BYTES = 4096;
  private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  private final Arena scope = Arena.ofShared();
  private final MemorySegment memory;
  private final SimFile.Opening opening;
  private boolean closed;

  SimMapping(SimFile.Opening opening, long length) {
    this.opening = opening;
    memory = scope.allocate(Math.max(length, 1), Long.BYTES).asSlice(0, length);
    Content content = opening.file.live;
    showOverZeros(content, 0, content.storedEnd());
    poison(content.size);
    opening.file.mappings.add(this);
    opening.hold();
  }

  @Override
  public long size() {
    return memory.byteSize();
  }

  @Override
  public byte getByte(long at) {
    return memory.get(ValueLayout.JAVA_BYTE, at);
  }

  @Override
  public int getInt(long at) {
    return memory.get(INT, at);
  }

  @Override
  public long getLong(long at) {
    return memory.get(LONG, at);
  }

  @Override
  public void copy(long from, byte[] target, int at, int length) {
    MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, from, target, at, length);
  }

  private static long pageEnd(long size) {
    return (size + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
  }

  private void poison(long size) {
    long from = Math.min(pageEnd(size), memory.byteSize());
    memory.asSlice(from, Math.min(memory.byteSize() - from, POISON_BYTES_MAX)).fill(POISON);
  }

  /// Shows `change`, which `content` holds already.
  void show(Content content, FileNode.Change change) {
    if (change.sizeAfter() < change.sizeBefore()) {
      zero(change.sizeAfter(), pageEnd(change.sizeAfter()));
      poison(change.sizeAfter());
      return;
    }
    long zeros = change.end();
    if (change.sizeAfter() > change.sizeBefore()) {
      zeros = pageEnd(change.sizeBefore());
      zero(zeros, pageEnd(change.sizeAfter()));
      poison(change.sizeAfter());
    }
    show(content, change.position(), Math.min(zeros, change.end()));
    showOverZeros(content, Math.max(zeros, change.position()), change.end());
  }

  private void zero(long from, long to) {
    long end = Math.min(to, memory.byteSize());
    if (from < end) {
      memory.asSlice(from, end - from).fill((byte) 0);
    }
  }

  private void show(Content content, long from, long to) {
    zero(from, to);
    showOverZeros(content, from, to);
  }

  /// The same where there are zeros already: most of a young file is holes.
  private void showOverZeros(Content content, long from, long to) {
    long end = Math.min(to, memory.byteSize());
    while (from < end) {
      long chunkEnd = (from / Content.CHUNK_BYTES + 1) * Content.CHUNK_BYTES;
      long length = Math.min(end, chunkEnd) - from;
      byte[] chunk = content.chunk(from);
      if (chunk != null) {
        int at = (int) (from % Content.CHUNK_BYTES);
        MemorySegment.copy(chunk, at, memory, ValueLayout.JAVA_BYTE, from, (int) length);
      }
      from += length;
    }
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      opening.file.mappings.remove(this);
      opening.release();
      scope.close();
    }
  }
}
