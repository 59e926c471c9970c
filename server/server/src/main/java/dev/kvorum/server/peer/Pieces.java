package dev.kvorum.server.peer;

import dev.kvorum.server.http.HttpStream;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Bytes in the order in which they are to be sent: short parts gathered in one buffer, long ones as they are.
///
/// What is sent in few pieces costs few calls; what is long enough is not worth copying for that.
final class Pieces {
  private static final int GATHERED_BYTES = 8 << 10;

  /// Longer parts are not copied.
  private static final int COPIED_BYTES_MAX = 4 << 10;

  private final ByteBufAllocator allocator;
  private final List<ByteBuf> pieces = new ArrayList<>();
  private @Nullable ByteBuf gathering;

  Pieces(ByteBufAllocator allocator) {
    this.allocator = allocator;
  }

  /// Where the next short part is to be written.
  ByteBuf room() {
    if (gathering == null) {
      gathering = allocator.directBuffer(GATHERED_BYTES);
      pieces.add(gathering);
    }
    return gathering;
  }

  /// @param part released by this
  void add(ByteBuf part) {
    if (part.readableBytes() <= COPIED_BYTES_MAX) {
      room().writeBytes(part);
      part.release();
    } else {
      pieces.add(part);
      gathering = null;
    }
  }

  /// Copies what there is, and forgets it.
  byte[] takeBytes() {
    int size = 0;
    for (ByteBuf piece : pieces) {
      size += piece.readableBytes();
    }
    byte[] bytes = new byte[size];
    int at = 0;
    for (ByteBuf piece : pieces) {
      int length = piece.readableBytes();
      piece.readBytes(bytes, at, length).release();
      at += length;
    }
    pieces.clear();
    gathering = null;
    return bytes;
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
