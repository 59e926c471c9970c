package dev.kvorum.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import java.util.List;

/// Decodes the frames of a WebSocket client (RFC 6455 §5.2) into pieces of a request body, pings and close frames.
///
/// Netty's decoder holds a frame until it is whole, outside the memory budget. This one passes data on as it arrives,
/// so a frame may have any size, and the limits of a request body apply.
final class WebSocketDecoder extends ByteToMessageDecoder implements WebSocketFrameDecoder {
  private static final int FIN = 0x80;
  private static final int RESERVED_AND_OPCODE = 0x7f;
  private static final int OPCODE_BINARY = 2;
  private static final int OPCODE_CLOSE = 8;
  private static final int OPCODE_PING = 9;
  private static final int OPCODE_PONG = 10;
  private static final int MASKED = 0x80;
  private static final int LENGTH_16_BITS = 126;
  private static final int LENGTH_64_BITS = 127;

  private final byte[] mask = new byte[4];
  private long payloadBytes;
  private long decodedBytes;

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (decodedBytes < payloadBytes) {
      out.add(new DefaultHttpContent(readPayload(in)));
    } else if (in.readableBytes() >= 2) {
      readHeader(in, out);
    }
  }

  /// Reads nothing until the header is whole. A control frame has at most 125 bytes, and is read with its header.
  private void readHeader(ByteBuf in, List<Object> out) {
    int first = in.getUnsignedByte(in.readerIndex());
    int second = in.getUnsignedByte(in.readerIndex() + 1);
    int opcode = first & RESERVED_AND_OPCODE;
    int length = second & ~MASKED;
    boolean isControl = opcode >= OPCODE_CLOSE && opcode <= OPCODE_PONG;
    boolean isValid = isControl ? (first & FIN) != 0 && length < LENGTH_16_BITS : opcode <= OPCODE_BINARY;
    if (!isValid || (second & MASKED) == 0) {
      throw invalid(in);
    }
    int lengthBytes = length == LENGTH_64_BITS ? Long.BYTES : length == LENGTH_16_BITS ? Short.BYTES : 0;
    if (in.readableBytes() < 2 + lengthBytes + mask.length + (isControl ? length : 0)) {
      return;
    }
    in.skipBytes(2);
    payloadBytes = lengthBytes == 0 ? length : lengthBytes == Short.BYTES ? in.readUnsignedShort() : in.readLong();
    decodedBytes = 0;
    in.readBytes(mask);
    if (payloadBytes < 0) {
      throw invalid(in);
    }
    switch (opcode) {
      case OPCODE_CLOSE -> out.add(new CloseWebSocketFrame(true, 0, readPayload(in)));
      case OPCODE_PING -> out.add(new PingWebSocketFrame(readPayload(in)));
      case OPCODE_PONG -> readPayload(in).release();
      default -> {}
    }
  }

  /// Reads as much of the current frame's payload as has arrived.
  private ByteBuf readPayload(ByteBuf in) {
    byte[] bytes = new byte[(int) Math.min(in.readableBytes(), payloadBytes - decodedBytes)];
    in.readBytes(bytes);
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] ^= mask[(int) (decodedBytes++ % mask.length)];
    }
    return Unpooled.wrappedBuffer(bytes);
  }

  private static CorruptedFrameException invalid(ByteBuf in) {
    in.skipBytes(in.readableBytes());
    return new CorruptedFrameException("invalid WebSocket frame");
  }
}
