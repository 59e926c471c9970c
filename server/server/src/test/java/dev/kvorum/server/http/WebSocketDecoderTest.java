package dev.kvorum.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufHolder;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WebSocketDecoderTest {
  private final EmbeddedChannel server = new EmbeddedChannel(new WebSocketDecoder());

  private static ByteBuf text(String text) {
    return Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII);
  }

  private static ByteBuf encode(WebSocketFrame... frames) {
    EmbeddedChannel client = new EmbeddedChannel(new WebSocket13FrameEncoder(true));
    client.writeOutbound((Object[]) frames);
    ByteBuf all = Unpooled.buffer();
    for (ByteBuf part = client.readOutbound(); part != null; part = client.readOutbound()) {
      all.writeBytes(part);
      part.release();
    }
    return all;
  }

  /// The data so far, with each control frame in brackets.
  private String decoded() {
    StringBuilder all = new StringBuilder();
    for (ByteBufHolder next = server.readInbound(); next != null; next = server.readInbound()) {
      String content = next.content().toString(StandardCharsets.US_ASCII);
      all.append(next instanceof WebSocketFrame ? "[" + next.getClass().getSimpleName() + content + "]" : content);
      next.release();
    }
    return all.toString();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 7, 100_000})
  void framesOfEachLengthFormAreDecodedHoweverTheyAreCut(int bytesPerRead) {
    String medium = "abcde".repeat(40);
    String large = "fghijkl".repeat(10_000);
    ByteBuf frames =
        encode(
            new TextWebSocketFrame(false, 0, "small"), new PingWebSocketFrame(text(" hello")),
            new PongWebSocketFrame(text("ignored")), new ContinuationWebSocketFrame(true, 0, medium),
            new TextWebSocketFrame(""), new BinaryWebSocketFrame(text(large)), new CloseWebSocketFrame());
    while (frames.isReadable()) {
      server.writeInbound(frames.readRetainedSlice(Math.min(bytesPerRead, frames.readableBytes())));
    }
    assertThat(decoded()).isEqualTo("small[PingWebSocketFrame hello]" + medium + large + "[CloseWebSocketFrame]");
  }

  @Test
  void dataIsPassedOnBeforeItsFrameIsWhole() {
    server.writeInbound(encode(new TextWebSocketFrame("abcdef")).writerIndex(9));
    assertThat(decoded()).isEqualTo("abc");
  }

  @ParameterizedTest
  @CsvSource({
    "not masked, 8100",
    "reserved bit, c180",
    "unknown opcode, 8380",
    "fragmented ping, 0980",
    "long ping, 89fe",
    "negative length, 81ff800000000000000000000000"
  })
  void anInvalidFrameIsAnError(String fault, String hex) {
    assertThatThrownBy(() -> server.writeInbound(Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex))), fault)
        .isInstanceOf(CorruptedFrameException.class);
  }
}
