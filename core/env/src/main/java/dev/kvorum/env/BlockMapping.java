package dev.kvorum.env;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;

/// A mapping without `mmap`, which reads the file as byte arrays of [#BLOCK_BYTES] each.
final class BlockMapping implements DiskFile.Mapping {
  /// bbolt's usual page size.
  static final int BLOCK_BYTES = 4096;

  private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final FileContent content;
  private final long size;
  private final Runnable onClose;
  private final AtomicBoolean closed = new AtomicBoolean();

  BlockMapping(FileContent content, long size, Runnable onClose) {
    this.content = content;
    this.size = size;
    this.onClose = onClose;
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public byte getByte(long at) {
    return blockAt(at, Byte.BYTES)[offset(at)];
  }

  @Override
  public int getInt(long at) {
    return offset(at) <= BLOCK_BYTES - Integer.BYTES
        ? (int) INT.get(blockAt(at, Integer.BYTES), offset(at))
        : (int) INT.get(copyOf(at, Integer.BYTES), 0);
  }

  @Override
  public long getLong(long at) {
    return offset(at) <= BLOCK_BYTES - Long.BYTES
        ? (long) LONG.get(blockAt(at, Long.BYTES), offset(at))
        : (long) LONG.get(copyOf(at, Long.BYTES), 0);
  }

  private byte[] copyOf(long from, int length) {
    byte[] bytes = new byte[length];
    copy(from, bytes, 0, length);
    return bytes;
  }

  @Override
  public void copy(long from, byte[] target, int at, int length) {
    check(from, length);
    for (int done = 0; done < length; ) {
      int offset = offset(from + done);
      int count = Math.min(length - done, BLOCK_BYTES - offset);
      System.arraycopy(blockAt(from + done, count), offset, target, at + done, count);
      done += count;
    }
  }

  @Override
  public boolean isAtHand(long from, long length) {
    for (long index = from / BLOCK_BYTES; index * BLOCK_BYTES < from + length; index++) {
      if (!content.isInMemory(index)) {
        return false;
      }
    }
    return true;
  }

  private static int offset(long at) {
    return (int) at & (BLOCK_BYTES - 1);
  }

  private byte[] blockAt(long at, int length) {
    check(at, length);
    try {
      return content.block(at / BLOCK_BYTES);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void check(long at, int length) {
    if (closed.get()) {
      throw new IllegalStateException("the mapping is closed");
    }
    Objects.checkFromIndexSize(at, length, size);
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      onClose.run();
    }
  }
}
