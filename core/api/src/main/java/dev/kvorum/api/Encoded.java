package dev.kvorum.api;

import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;

/// One protobuf message, already encoded: an immutable run of byte array slices.
///
/// Stored values and watch events are protobuf on disk and protobuf on the wire, so an answer is mostly bytes that
/// exist already. [ProtoWriter] threads them into one of these without copying. The arrays stay referenced: the caller
/// must not modify an array after passing it in.
public final class Encoded {
  public static final Encoded EMPTY = wrap(new byte[0]);

  private final byte[][] arrays;
  private final int[] offsets;
  private final int[] lengths;
  private final int size;

  /// Takes the three parallel arrays over; `size` is the sum of `lengths`.
  Encoded(byte[][] arrays, int[] offsets, int[] lengths, int size) {
    this.arrays = arrays;
    this.offsets = offsets;
    this.lengths = lengths;
    this.size = size;
  }

  /// One slice; no copy.
  public static Encoded wrap(byte[] array) {
    return wrap(array, 0, array.length);
  }

  public static Encoded wrap(byte[] array, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, array.length);
    return new Encoded(new byte[][] {array}, new int[] {offset}, new int[] {length}, length);
  }

  /// Bytes in all.
  public int size() {
    return size;
  }

  /// Slices it is made of, for judging how well an answer was spliced.
  public int sliceCount() {
    return arrays.length;
  }

  public byte[] toByteArray() {
    byte[] whole = new byte[size];
    copyTo(whole, 0);
    return whole;
  }

  /// Copies all bytes to `target`, starting at `offset`.
  public void copyTo(byte[] target, int offset) {
    int at = offset;
    for (int i = 0; i < arrays.length; i++) {
      System.arraycopy(arrays[i], offsets[i], target, at, lengths[i]);
      at += lengths[i];
    }
  }

  /// A part of the bytes; no copy.
  public Encoded slice(int from, int length) {
    Objects.checkFromIndexSize(from, length, size);
    if (length == 0) {
      return EMPTY;
    }
    int first = 0;
    int skipped = from;
    while (skipped >= lengths[first]) {
      skipped -= lengths[first++];
    }
    int end = first;
    int surplus = -skipped - length;
    while (surplus < 0) {
      surplus += lengths[end++];
    }
    int[] partOffsets = Arrays.copyOfRange(offsets, first, end);
    int[] partLengths = Arrays.copyOfRange(lengths, first, end);
    partOffsets[0] += skipped;
    partLengths[0] -= skipped;
    partLengths[partLengths.length - 1] -= surplus;
    return new Encoded(Arrays.copyOfRange(arrays, first, end), partOffsets, partLengths, length);
  }

  /// The slices; no copy.
  public ByteBuffer[] buffers() {
    ByteBuffer[] buffers = new ByteBuffer[arrays.length];
    Arrays.setAll(buffers, i -> ByteBuffer.wrap(arrays[i], offsets[i], lengths[i]));
    return buffers;
  }

  void appendTo(ProtoWriter out) {
    for (int i = 0; i < arrays.length; i++) {
      out.append(arrays[i], offsets[i], lengths[i]);
    }
  }

  /// A fresh view of the bytes. It knows how many are left ([InputStream#available]), and skips without a copy.
  public InputStream stream() {
    return new SliceStream(this);
  }

  private static final class SliceStream extends InputStream {
    private final Encoded encoded;
    private int slice;
    private int within;
    private int left;

    SliceStream(Encoded encoded) {
      this.encoded = encoded;
      this.left = encoded.size;
    }

    @Override
    public int available() {
      return left;
    }

    @Override
    public int read() {
      if (nextRun(1) == 0) {
        return -1;
      }
      byte next = encoded.arrays[slice][encoded.offsets[slice] + within];
      advance(1);
      return next & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
      Objects.checkFromIndexSize(offset, length, target.length);
      int count = nextRun(length);
      if (count == 0) {
        return length == 0 ? 0 : -1;
      }
      System.arraycopy(encoded.arrays[slice], encoded.offsets[slice] + within, target, offset, count);
      advance(count);
      return count;
    }

    @Override
    public long skip(long count) {
      int skipped = nextRun(count);
      advance(skipped);
      return skipped;
    }

    /// How many of the `wanted` bytes lie together where the stream stands; 0 at the end.
    private int nextRun(long wanted) {
      if (left == 0 || wanted <= 0) {
        return 0;
      }
      while (within == encoded.lengths[slice]) {
        slice++;
        within = 0;
      }
      return (int) Math.min(wanted, encoded.lengths[slice] - within);
    }

    private void advance(int count) {
      within += count;
      left -= count;
    }
  }
}
