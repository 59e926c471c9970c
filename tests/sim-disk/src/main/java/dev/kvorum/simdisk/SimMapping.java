package dev.kvorum.simdisk;

import dev.kvorum.env.DiskFile;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;

/// A view of a file's present content. Past the file's last page, where a real map would not be readable, it shows
/// [#POISON].
final class SimMapping implements DiskFile.Mapping {
  static final byte POISON = (byte) 0xDB;

  private static final int PAGE_BYTES = Content.CHUNK_BYTES;
  private static final byte[] POISON_PAGE = new byte[PAGE_BYTES];
  private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  static {
    Arrays.fill(POISON_PAGE, POISON);
  }

  private final SimFile.Opening opening;
  private final Content content;
  private final long size;
  private boolean closed;

  SimMapping(SimFile.Opening opening, long size) {
    this.opening = opening;
    this.content = opening.file.live;
    this.size = size;
    opening.hold();
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public byte getByte(long at) {
    return page(at, 1)[offset(at)];
  }

  @Override
  public int getInt(long at) {
    return offset(at) + Integer.BYTES <= PAGE_BYTES
        ? (int) INT.get(page(at, Integer.BYTES), offset(at))
        : (int) INT.get(copyOf(at, Integer.BYTES), 0);
  }

  @Override
  public long getLong(long at) {
    return offset(at) + Long.BYTES <= PAGE_BYTES
        ? (long) LONG.get(page(at, Long.BYTES), offset(at))
        : (long) LONG.get(copyOf(at, Long.BYTES), 0);
  }

  private byte[] copyOf(long from, int length) {
    byte[] bytes = new byte[length];
    copy(from, bytes, 0, length);
    return bytes;
  }

  @Override
  public void copy(long from, byte[] target, int at, int length) {
    Objects.checkFromIndexSize(from, length, size);
    for (int done = 0; done < length; ) {
      int offset = offset(from + done);
      int part = Math.min(length - done, PAGE_BYTES - offset);
      System.arraycopy(page(from + done, part), offset, target, at + done, part);
      done += part;
    }
  }

  private static int offset(long at) {
    return (int) (at & (PAGE_BYTES - 1));
  }

  /// The page that has the `length` bytes from `at` on.
  private byte[] page(long at, int length) {
    if (closed) {
      throw new IllegalStateException("the map is closed");
    }
    Objects.checkFromIndexSize(at, length, size);
    return at - offset(at) >= content.size ? POISON_PAGE : Objects.requireNonNullElse(content.chunk(at), Content.ZEROS);
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      opening.release();
    }
  }
}
