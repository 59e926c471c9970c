package dev.kvorum.server.peer;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/// Buffers the next part of a stream, whose length is known in advance.
///
/// The buffer grows with the received bytes, not with the announced length. Not thread-safe.
final class Part {
  private static final int KEPT_BYTES = 1 << 20;

  private byte[] bytes = new byte[4 << 10];
  private int filled;

  /// Takes what is missing from `piece`. @return whether all `length` bytes are there now: the next part begins
  boolean fill(ByteBuf piece, int length) {
    int taken = Math.min(length - filled, piece.readableBytes());
    if (filled + taken > bytes.length) {
      int grown = (int) Math.min(length, Math.max(2L * bytes.length, filled + taken));
      bytes = Arrays.copyOf(bytes, grown);
    } else if (filled == 0 && bytes.length > KEPT_BYTES && length <= KEPT_BYTES) {
      bytes = new byte[KEPT_BYTES]; // a large one is rare
    }
    piece.readBytes(bytes, filled, taken);
    filled += taken;
    if (filled < length) {
      return false;
    }
    filled = 0;
    return true;
  }

  /// The part that was filled last lies at the front, until the next is begun.
  byte[] bytes() {
    return bytes;
  }

  /// The part that was filled last, as a big-endian number.
  long number() {
    long number = 0;
    for (int i = 0; i < Long.BYTES; i++) {
      number = number << 8 | bytes[i] & 0xff;
    }
    return number;
  }
}
