package dev.kvorum.server.peer;

import dev.kvorum.server.http.HttpStream;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// A sequence of bytes to send. Short parts are copied into buffers, to save writes. Long parts are passed by
/// reference.
final class Pieces {
  private static final int BUFFER_BYTES_MIN = 8 << 10;
  private static final int BUFFER_BYTES_MAX = 64 << 10;

  /// What [#room] always has.
  private static final int ROOM_BYTES = 64;

  /// Longer parts are not copied.
  private static final int COPIED_BYTES_MAX = 32 << 10;

  private final IntFunction<ByteBuf> allocate;
  private final List<ByteBuf> pieces = new ArrayList<>();
  private @Nullable ByteBuf gathering;
  private long expectedBytes;

  Pieces(ByteBufAllocator allocator) {
    this.allocate = allocator::directBuffer;
  }

  private Pieces(IntFunction<ByteBuf> allocate) {
    this.allocate = allocate;
  }

  /// For a few short parts at a time, from threads that need no pool of buffers otherwise. It uses one buffer in the
  /// heap again whenever that has been released.
  static Pieces reusing() {
    ByteBuf kept = Unpooled.buffer(BUFFER_BYTES_MIN);
    return new Pieces(
        bytes -> kept.refCnt() == 1 && bytes <= kept.capacity() ? kept.clear().retain() : Unpooled.buffer(bytes));
  }

  /// Announces about how many bytes follow, so that the buffers get a fitting size.
  void expect(long bytes) {
    expectedBytes = bytes;
  }

  /// Where the next few bytes are to be written.
  ByteBuf room() {
    return room(ROOM_BYTES);
  }

  private ByteBuf room(int bytes) {
    if (gathering == null || gathering.writableBytes() < bytes) {
      int capacity = Math.clamp(Math.max(expectedBytes, bytes + ROOM_BYTES), BUFFER_BYTES_MIN, BUFFER_BYTES_MAX);
      expectedBytes -= capacity;
      gathering = allocate.apply(capacity);
      pieces.add(gathering);
    }
    return gathering;
  }

  /// @param part must not change afterwards
  void add(byte[] part) {
    if (part.length <= COPIED_BYTES_MAX) {
      room(part.length).writeBytes(part);
    } else {
      pieces.add(Unpooled.wrappedBuffer(part));
      expectedBytes -= part.length;
      gathering = null;
    }
  }

  /// Hands over what there is as one buffer, and forgets it.
  ByteBuf take() {
    ByteBuf all = pieces.size() == 1 ? pieces.getFirst() : Unpooled.wrappedBuffer(pieces.toArray(ByteBuf[]::new));
    pieces.clear();
    gathering = null;
    return all;
  }

  /// Hands over what there is, and forgets it.
  ///
  /// @return how many bytes that was
  long writeTo(HttpStream out) {
    long bytes = 0;
    for (ByteBuf piece : pieces) {
      bytes += piece.readableBytes();
      out.write(piece);
    }
    pieces.clear();
    gathering = null;
    return bytes;
  }
}
