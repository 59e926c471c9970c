package dev.kvorum.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundInvoker;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.websocketx.WebSocketFrameEncoder;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.function.Function;

/// Writes a large piece of an answer in several parts, but as one HTTP chunk or one WebSocket frame.
///
/// Some clients parse each chunk as one message. The parts are needed too: each completed write shows that a slow
/// client is still reading. Netty's encoders make one chunk or frame of each write, so this class bypasses them and
/// writes the framing itself.
final class LargePiece {
  /// The size of a part. A piece up to this size needs no splitting.
  static final int PART_BYTES = 64 * 1024;

  private static final String CRLF = "\r\n";

  private LargePiece() {}

  /// @param piece released by this
  /// @param isChunked whether the answer's transfer encoding is `chunked`
  /// @param written gets the future of each write
  static void write(Channel channel, ByteBuf piece, boolean isChunked, Consumer<ChannelFuture> written) {
    WebSocketCodec webSocket = channel.pipeline().get(WebSocketCodec.class);
    ChannelOutboundInvoker afterFrames = channel.pipeline().context(WebSocketFrameEncoder.class);
    ChannelOutboundInvoker afterChunks = channel.pipeline().context(HttpServerCodec.class);
    if (webSocket != null && afterFrames != null) {
      written.accept(afterFrames.write(webSocket.frameHeader(piece)));
      writeParts(piece, afterFrames::write, written);
    } else if (isChunked && afterChunks != null) {
      written.accept(afterChunks.write(ascii(Integer.toHexString(piece.readableBytes()) + CRLF)));
      writeParts(piece, afterChunks::write, written);
      written.accept(afterChunks.write(ascii(CRLF)));
    } else { // a body without chunks
      writeParts(piece, part -> channel.write(new DefaultHttpContent(part)), written);
    }
  }

  private static void writeParts(
      ByteBuf piece, Function<ByteBuf, ChannelFuture> write, Consumer<ChannelFuture> written) {
    while (piece.readableBytes() > PART_BYTES) {
      written.accept(write.apply(piece.readRetainedSlice(PART_BYTES)));
    }
    written.accept(write.apply(piece));
  }

  private static ByteBuf ascii(String text) {
    return Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII);
  }
}
