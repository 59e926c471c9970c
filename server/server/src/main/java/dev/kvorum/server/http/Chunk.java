package dev.kvorum.server.http;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.function.IntFunction;

/// Frames data as one chunk of HTTP/1.1 (RFC 9112 §7.1). Netty's codec would make three writes of it.
final class Chunk {
  private static final int CRLF = 0x0d0a;

  private Chunk() {}

  /// @param data not empty, because an empty chunk ends the stream. This method releases it
  /// @param allocate makes an empty buffer of the given capacity
  static ByteBuf of(ByteBuf data, IntFunction<ByteBuf> allocate) {
    String size = Integer.toHexString(data.readableBytes());
    ByteBuf chunk = allocate.apply(size.length() + data.readableBytes() + 2 * Short.BYTES);
    chunk.writeCharSequence(size, StandardCharsets.US_ASCII);
    chunk.writeShort(CRLF).writeBytes(data).writeShort(CRLF);
    data.release();
    return chunk;
  }
}
