package dev.kvorum.env;

import static dev.kvorum.env.BlockMapping.BLOCK_BYTES;

import java.io.EOFException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The bytes of a file of [MemoryDisk], in blocks. A block that holds only zeros is not stored.
///
/// Mappings read the blocks without a lock. As with `mmap`, the caller orders a read after the write that it needs.
final class MemoryContent extends FileContent {
  private static final byte[] ZEROS = new byte[BLOCK_BYTES];

  private volatile byte[] @Nullable [] blocks = new byte[0][];
  private volatile long size;

  @Override
  synchronized int read(ByteBuffer target, long position) {
    if (position >= size) {
      return -1;
    }
    int length = (int) Math.min(target.remaining(), size - position);
    for (long at = position, end = position + length; at < end; ) {
      int offset = (int) (at % BLOCK_BYTES);
      int count = (int) Math.min(end - at, BLOCK_BYTES - offset);
      target.put(stored(at / BLOCK_BYTES), offset, count);
      at += count;
    }
    return length;
  }

  @Override
  synchronized void write(ByteBuffer source, long position) {
    for (long at = position; source.hasRemaining(); ) {
      int index = Math.toIntExact(at / BLOCK_BYTES);
      int offset = (int) (at % BLOCK_BYTES);
      int count = Math.min(source.remaining(), BLOCK_BYTES - offset);
      byte[] block = stored(index);
      if (block == ZEROS && source.slice(source.position(), count).equals(ByteBuffer.wrap(ZEROS, 0, count))) {
        source.position(source.position() + count);
      } else {
        block = block == ZEROS ? add(index) : block;
        source.get(block, offset, count);
      }
      at += count;
      size = Math.max(size, at);
    }
  }

  private byte[] add(int index) {
    if (index >= blocks.length) {
      blocks = Arrays.copyOf(blocks, Math.max(index + 1, 2 * blocks.length));
    }
    byte[] block = new byte[BLOCK_BYTES];
    blocks[index] = block;
    return block;
  }

  @Override
  long size() {
    return size;
  }

  @Override
  synchronized long writtenSize() {
    int count = blocks.length;
    while (count > 0 && blocks[count - 1] == null) {
      count--;
    }
    return Math.min(size, (long) count * BLOCK_BYTES);
  }

  @Override
  synchronized void resize(long newSize) {
    for (long index = newSize / BLOCK_BYTES; index < blocks.length; index++) {
      byte[] block = stored(index);
      int kept = (int) Math.max(0, newSize - index * BLOCK_BYTES);
      if (block != ZEROS) {
        Arrays.fill(block, kept, BLOCK_BYTES, (byte) 0);
        blocks[(int) index] = kept == 0 ? null : block;
      }
    }
    size = newSize;
  }

  @Override
  void sync() {}

  @Override
  byte[] block(long index) throws EOFException {
    if (index * BLOCK_BYTES >= size) {
      throw new EOFException("a mapping was read after the end of its file, at offset " + index * BLOCK_BYTES);
    }
    return stored(index);
  }

  private byte[] stored(long index) {
    byte[] @Nullable [] all = blocks;
    byte[] block = index < all.length ? all[(int) index] : null;
    return block == null ? ZEROS : block;
  }

  @Override
  boolean isInMemory(long index) {
    return true;
  }
}
