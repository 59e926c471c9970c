package dev.kvorum.backup.format;

import dev.kvorum.env.store.ObjectStore;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Keeps the first bytes of a segment's content, and counts the others. A damaged object can decompress to a thousand
/// times its size, and its checksum comes last.
final class ContentStart extends OutputStream {
  /// A writer holds a whole segment in memory, and the largest array has about this size.
  private static final int CONTENT_BYTES_MAX = Integer.MAX_VALUE - 8;

  private final int keptMax;
  private byte[] kept;
  private int size;

  /// @param expected the bytes for which there is room at once
  ContentStart(int expected, int keptMax) {
    this.kept = new byte[expected];
    this.keptMax = keptMax;
  }

  ContentStart fill(ObjectStore.Content content) throws IOException {
    content.writeTo(this);
    return this;
  }

  /// Of the whole content.
  int size() {
    return size;
  }

  boolean isWhole() {
    return size <= keptMax;
  }

  ByteBuffer bytes() {
    return ByteBuffer.wrap(kept, 0, Math.min(size, keptMax));
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value});
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws DamagedObjectException {
    if (length > CONTENT_BYTES_MAX - size) {
      throw new DamagedObjectException("is too large for a log segment");
    }
    int count = Math.min(length, keptMax - size);
    if (count > 0) {
      if (size + count > kept.length) {
        kept = Arrays.copyOf(kept, Math.clamp(2L * kept.length, size + count, keptMax));
      }
      System.arraycopy(bytes, offset, kept, size, count);
    }
    size += length;
  }
}
