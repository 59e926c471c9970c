package dev.kvorum.server.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChunkDecoderTest {
  private static final String LONG = "0123456789\r\n".repeat(10);
  private static final String BODY =
      "1\r\na\r\n78;name=\"f\"\r\n" + LONG + "\r\n00A \r\n0\r\n3456789\r\n2\nbc\n0\r\nTrailer: x\r\n\r\n";

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theDataArriveWhereverTheReadsEnd(boolean isDirect) {
    for (int size = 1; size <= BODY.length(); size++) {
      EmbeddedChannel channel = new EmbeddedChannel(new ChunkDecoder());
      List<ByteBuf> reads = new ArrayList<>();
      for (int at = 0; at < BODY.length(); at += size) {
        ByteBuf read = isDirect ? channel.alloc().directBuffer() : Unpooled.buffer();
        read.writeCharSequence(BODY.substring(at, Math.min(BODY.length(), at + size)), US_ASCII);
        reads.add(read.retain());
        channel.writeInbound(read);
      }

      assertThat(textOf(channel)).isEqualTo("a" + LONG + "0\r\n3456789bc<end>");
      assertThat(reads).allMatch(ByteBuf::release);
    }
  }

  private static String textOf(EmbeddedChannel channel) {
    StringBuilder text = new StringBuilder();
    for (HttpContent next = channel.readInbound(); next != null; next = channel.readInbound()) {
      text.append(next instanceof LastHttpContent ? "<end>" : next.content().toString(US_ASCII));
      next.release();
    }
    return text.toString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"\r\n", "-1\r\n", "1x\r\n", "1\r\nab\r\n", "ffffffffffffffff\r\n", "HTTP/1.1 200 OK\r\n"})
  void malformedFramingIsAnErrorAndNoEnd(String body) {
    EmbeddedChannel channel = new EmbeddedChannel(new ChunkDecoder());
    ByteBuf read = Unpooled.copiedBuffer(body, US_ASCII);

    assertThatIOException().isThrownBy(() -> channel.writeInbound(read)).withMessage("malformed chunked encoding");
    channel.writeInbound(Unpooled.copiedBuffer("1\r\na\r\n", US_ASCII));

    assertThat(textOf(channel)).isEmpty();
    assertThat(read.refCnt()).isZero();
  }
}
