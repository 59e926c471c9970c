package dev.kvorum.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.request.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Some clients parse each chunk or frame of a stream as one message.
class LargePieceTest {
  private static final int PART_BYTES = 64 * 1024;

  /// The body of an answer of two lines: `large`, then `end`. Each character is one byte.
  private static String body(String requestHead, String large) {
    HttpHandler lines =
        exchange -> {
          HttpStream out = exchange.begin(HttpAnswer.empty(200));
          for (String line : List.of(large, "end")) {
            out.write(Unpooled.copiedBuffer(line + "\n", StandardCharsets.ISO_8859_1));
          }
          out.end();
        };
    EmbeddedChannel channel = new EmbeddedChannel();
    new HttpFront(new WebSockets(lines), new MemoryBudget(1 << 20), HttpDeadlines.OF_CLIENTS).addTo(channel.pipeline());
    channel.writeInbound(Unpooled.copiedBuffer(requestHead + "Host: h\r\n\r\n", StandardCharsets.ISO_8859_1));
    StringBuilder sent = new StringBuilder();
    for (ByteBuf write = channel.readOutbound(); write != null; write = channel.readOutbound()) {
      assertThat(write.readableBytes()).as("a write, by which a slow reader is timed").isLessThanOrEqualTo(PART_BYTES);
      sent.append(write.toString(StandardCharsets.ISO_8859_1));
      write.release();
    }
    channel.finishAndReleaseAll();
    return sent.substring(sent.indexOf("\r\n\r\n") + 4);
  }

  @ParameterizedTest
  @ValueSource(ints = {PART_BYTES - 1, PART_BYTES, 3 * PART_BYTES + 1})
  void aLineIsOneChunk(int length) {
    String line = "x".repeat(length);
    assertThat(body("GET / HTTP/1.1\r\n", line).replace(line, "LINE"))
        .isEqualTo(Integer.toHexString(length + 1) + "\r\nLINE\n\r\n4\r\nend\n\r\n0\r\n\r\n");
  }

  @ParameterizedTest
  @ValueSource(ints = {PART_BYTES, 3 * PART_BYTES + 1})
  void aLineIsOneWebSocketFrame(int length) {
    String line = "x".repeat(length);
    String upgrade =
        "GET / HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
            + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n";
    String header = Unpooled.buffer().writeShort(0x817f).writeLong(length).toString(StandardCharsets.ISO_8859_1);
    assertThat(body(upgrade, line).replace(line, "LINE")).startsWith(header + "LINE\201\003end\210");
  }

  @ParameterizedTest
  @ValueSource(ints = {PART_BYTES, 3 * PART_BYTES + 1})
  void anHttp10ClientGetsNoChunks(int length) {
    String line = "x".repeat(length);
    assertThat(body("GET / HTTP/1.0\r\n", line).replace(line, "LINE")).isEqualTo("LINE\nend\n");
  }
}
