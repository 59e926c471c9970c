package dev.kvorum.env.linux;

import dev.kvorum.env.DiskFile;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A view of native memory. It is the only class of mapping that `bin/etcd` uses, so the JIT compiler inlines its
/// methods into the searches of the storage engine.
final class NativeMapping implements DiskFile.Mapping {
  private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  private final MemorySegment segment;
  private final @Nullable PageCache cache;
  private final Runnable onClose;
  private final SeenPages seen = new SeenPages();
  private final AtomicBoolean closed = new AtomicBoolean();

  /// @param cache to ask instead of `mincore`; it is closed with this mapping
  /// @param onClose ends the scope of `segment`
  NativeMapping(MemorySegment segment, @Nullable PageCache cache, Runnable onClose) {
    this.segment = segment;
    this.cache = cache;
    this.onClose = onClose;
  }

  @Override
  public long size() {
    return segment.byteSize();
  }

  @Override
  public byte getByte(long at) {
    return segment.get(ValueLayout.JAVA_BYTE, at);
  }

  @Override
  public int getInt(long at) {
    return segment.get(INT, at);
  }

  @Override
  public long getLong(long at) {
    return segment.get(LONG, at);
  }

  @Override
  public void copy(long from, byte[] target, int at, int length) {
    MemorySegment.copy(segment, ValueLayout.JAVA_BYTE, from, target, at, length);
  }

  @Override
  public void copy(long from, ByteBuffer target, int at, int length) {
    target.put(at, segment.asSlice(from, length).asByteBuffer(), 0, length);
  }

  @Override
  public boolean isAtHand(long from, long length) {
    long now = System.nanoTime();
    long last = (from + length - 1) / Posix.PAGE_BYTES;
    long page = from / Posix.PAGE_BYTES;
    while (page <= last && seen.has(page, now)) {
      page++;
    }
    if (page > last) {
      return true;
    }
    if (!isInMemory(from, length, page, last)) {
      return false;
    }
    for (; page <= last; page++) {
      seen.add(page, now);
    }
    return true;
  }

  private boolean isInMemory(long from, long length, long firstUnseenPage, long lastPage) {
    if (cache != null) {
      return cache.holds(firstUnseenPage, lastPage);
    }
    return Posix.isInMemory(segment, from, length);
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      if (cache != null) {
        cache.close();
      }
      onClose.run();
    }
  }
}
