package dev.kvorum.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtocolSelectorTest {
  /// A bar stands for the end of a line.
  @ParameterizedTest
  @CsvSource({
    "PRI * HTTP/2.0||SM||, http2",
    "PRI * HTTP/2.0||S, ''",
    "GET / HTTP/1.1|, http1",
    "PUT /incomplete, http1",
    "INVALID CONNECTION PREFACE||, closed"
  })
  void theFirstBytesChooseTheProtocol(String input, String choice) {
    List<String> events = new ArrayList<>();
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.closeFuture().addListener(closed -> events.add("closed"));
    channel.pipeline().addLast(new ProtocolSelector(channel, line -> events.add("http1"), line -> events.add("http2")));
    channel.writeInbound(Unpooled.copiedBuffer(input.replace("|", "\r\n"), StandardCharsets.US_ASCII));
    assertThat(String.join(" ", events)).isEqualTo(choice);
    channel.finishAndReleaseAll();
  }

  @Test
  void theTimeoutBeginsWithTheFirstByte() {
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.pipeline().addLast(new ProtocolSelector(channel, line -> {}, line -> {}));
    channel.advanceTimeBy(1, TimeUnit.DAYS);
    channel.runPendingTasks();
    assertThat(channel.isOpen()).isTrue();
    channel.writeInbound(Unpooled.copiedBuffer("PRI", StandardCharsets.US_ASCII));
    channel.advanceTimeBy(5, TimeUnit.MINUTES);
    channel.runPendingTasks();
    assertThat(channel.isOpen()).isFalse();
  }
}
