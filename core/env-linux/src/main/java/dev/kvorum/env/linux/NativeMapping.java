package dev.kvorum.env.linux;

import dev.kvorum.env.DiskFile;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.atomic.AtomicBoolean;

/// A view of native memory. It reads numbers through byte buffers, because under C1 a read of a [MemorySegment] takes
/// four times as long.
final class NativeMapping implements DiskFile.Mapping {
  private static final int WINDOW_BITS = 30;
  private static final int WINDOW_MASK = (1 << WINDOW_BITS) - 1;

  /// A device reads so much about as quickly as one page, and it covers most leaves of a database.
  private static final int LOAD_BYTES_MIN = 32 << 10;

  private final MemorySegment segment;
  /// One for each GiB. They overlap, so that each number lies inside one of them.
  private final ByteBuffer[] windows;
  private final PageCache cache;
  private final Runnable onClose;
  private final SeenPages seen = new SeenPages();
  private final AtomicBoolean closed = new AtomicBoolean();

  /// @param cache is closed with this mapping
  /// @param onClose ends the scope of `segment`
  NativeMapping(MemorySegment segment, PageCache cache, Runnable onClose) {
    this.segment = segment;
    this.windows = new ByteBuffer[(int) (segment.byteSize() >> WINDOW_BITS) + 1];
    for (int i = 0; i < windows.length; i++) {
      long from = (long) i << WINDOW_BITS;
      long length = Math.min(segment.byteSize() - from, WINDOW_MASK + Long.BYTES);
      windows[i] = segment.asSlice(from, length).asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
    }
    this.cache = cache;
    this.onClose = onClose;
  }

  @Override
  public long size() {
    return segment.byteSize();
  }

  @Override
  public byte getByte(long at) {
    return windows[(int) (at >> WINDOW_BITS)].get((int) at & WINDOW_MASK);
  }

  @Override
  public int getInt(long at) {
    return windows[(int) (at >> WINDOW_BITS)].getInt((int) at & WINDOW_MASK);
  }

  @Override
  public long getLong(long at) {
    return windows[(int) (at >> WINDOW_BITS)].getLong((int) at & WINDOW_MASK);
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
    long page = firstUnseen(from, last, now);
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

  @Override
  public void load(long from, long length) {
    long last = (from + length - 1) / Posix.PAGE_BYTES;
    if (firstUnseen(from, last, System.nanoTime()) > last) {
      return;
    }
    long loadBytes = Math.min(Math.max(length, LOAD_BYTES_MIN), size() - from);
    // The first question spares a scan one for each page. The second spares a wait for bytes that nobody needs.
    if (!isAtHand(from, loadBytes) && !isAtHand(from, length)) {
      cache.load(from, loadBytes);
    }
  }

  private long firstUnseen(long from, long lastPage, long nowNanos) {
    long page = from / Posix.PAGE_BYTES;
    while (page <= lastPage && seen.has(page, nowNanos)) {
      page++;
    }
    return page;
  }

  private boolean isInMemory(long from, long length, long firstUnseenPage, long lastPage) {
    if (SystemCallFilter.MAY_KILL) {
      return cache.holds(firstUnseenPage, lastPage);
    }
    return Posix.isInMemory(segment, from, length);
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      cache.close();
      onClose.run();
    }
  }
}
