package dev.kvorum.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.server.net.Drainable;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Keepalive, the graceful stop, floods and protocol errors.
class ConnectionRulesTest {
  @AutoClose private final TestConnection client = new TestConnection();

  private void ping(int times, Duration interval) {
    for (int i = 0; i < times; i++) {
      client.advance(interval);
      client.ping();
    }
  }

  @Test
  void theThirdEarlyPingEndsTheConnection() {
    client.call(1);
    ping(10, Duration.ofSeconds(5));
    ping(2, Duration.ofSeconds(4));
    assertThat(client.read()).hasSize(12).containsOnly("PING ACK");
    ping(1, Duration.ofSeconds(4));
    assertThat(client.read()).endsWith("GOAWAY 1 ENHANCE_YOUR_CALM too_many_pings");
    assertThat(client.channel.isOpen()).isFalse();
  }

  @Test
  void aClientWithoutStreamsMayNotKeepPinging() {
    ping(4, Duration.ofMinutes(10));
    assertThat(client.read()).endsWith("GOAWAY 0 ENHANCE_YOUR_CALM too_many_pings");
  }

  @Test
  void aResponseClearsTheStrikes() {
    for (int stream = 1; stream < 10; stream += 2) {
      client.call(stream).call.sendHeaders();
      ping(3, Duration.ZERO);
    }
    assertThat(client.channel.isOpen()).isTrue();
  }

  @Test
  void aSilentClientIsPingedAndThenClosedWithoutAReset() {
    client.call(1);
    client.advance(Duration.ofHours(2));
    assertThat(client.read()).containsExactly("PING 0");
    client.frame(Http2FrameTypes.PING, 1, 0, new byte[8]);
    client.advance(Duration.ofHours(2));
    assertThat(client.read()).containsExactly("PING 0");
    client.advance(Duration.ofSeconds(19));
    assertThat(client.channel.isOpen()).isTrue();
    client.advance(Duration.ofSeconds(1));
    assertThat(client.channel.isOpen()).isFalse();
    assertThat(client.read()).isEmpty();
  }

  @Test
  void aGracefulStopServesTheRequestsThatWereOnTheirWay() {
    Drainable.tryDrain(client.channel);
    List<String> notice = client.read();
    assertThat(notice).hasSize(2).startsWith("GOAWAY 2147483647 NO_ERROR graceful_stop");
    RecordedCall onItsWay = client.call(1);
    long payload = Long.parseLong(notice.getLast().substring("PING ".length()));
    client.frame(Http2FrameTypes.PING, 1, 0, ByteBuffer.allocate(8).putLong(payload).array());
    client.grpc(3);
    assertThat(client.read()).containsExactly("GOAWAY 1 NO_ERROR graceful_stop", "3 RESET REFUSED_STREAM");
    assertThat(client.channel.isOpen()).isTrue();
    onItsWay.call.close(GrpcCode.OK, "");
    assertThat(client.read().getFirst()).endsWith("grpc-status=0 END");
    assertThat(client.channel.isOpen()).isFalse();
  }

  @Test
  void aGracefulStopWaitsOnlyBrieflyForAnIdleClientThatDoesNotRead() {
    client.advance(Duration.ofSeconds(1));
    Drainable.tryDrain(client.channel);
    client.advance(Duration.ofMillis(100));
    assertThat(client.read()).endsWith("GOAWAY 0 NO_ERROR graceful_stop");
    assertThat(client.channel.isOpen()).isFalse();
  }

  /// The answer to the ping may wait behind a response that is still on its way.
  @Test
  void aGracefulStopWaitsForAClientThatWasActive() {
    client.advance(Duration.ofSeconds(1));
    client.call(1).call.close(GrpcCode.OK, "");
    client.read();
    Drainable.tryDrain(client.channel);
    client.advance(Duration.ofSeconds(1));
    assertThat(client.channel.isOpen()).isTrue();
  }

  @Test
  void aStreamAboveTheLimitIsRefused() {
    try (TestConnection limited = new TestConnection(new GrpcLimits(100, 1, 0, 0, 0), true)) {
      limited.call(1);
      limited.grpc(3);
      limited.reset(1);
      limited.call(5);
      assertThat(limited.read()).containsExactly("3 RESET REFUSED_STREAM");
    }
  }

  @ParameterizedTest
  @CsvSource({"Upper, a", "connection, close", "te, gzip", ":path, /again", ":status, 200", "content-length, x"})
  void aMalformedRequestResetsOnlyItsStream(String name, String value) {
    client.grpc(1, name, value);
    client.call(3);
    assertThat(client.read()).containsExactly("1 RESET PROTOCOL_ERROR");
  }

  @ParameterizedTest
  @CsvSource({"0, 5", "3, 5", "8, 5", "0, 2"})
  void aFrameOfAStreamThatWasNeverOpenedEndsTheConnection(int type, int stream) {
    client.call(3);
    client.frame(type, 0, stream, new byte[] {0, 0, 0, 1});
    assertThat(client.read()).singleElement().asString().startsWith("GOAWAY 3 PROTOCOL_ERROR");
    assertThat(client.channel.isOpen()).isFalse();
  }

  @Test
  void aSmallerHeaderTableIsConfirmedInTheNextBlock() {
    client.setting(Http2CodecUtil.SETTINGS_HEADER_TABLE_SIZE, 0);
    client.read();
    client.call(1).call.sendHeaders();
    client.channel.runPendingTasks();
    ByteBuf frame = (ByteBuf) client.channel.outboundMessages().element();
    assertThat(frame.getByte(Http2CodecUtil.FRAME_HEADER_LENGTH)).isEqualTo((byte) 0x20);
    assertThat(client.read()).containsExactly("1 HEADERS :status=200 content-type=application/grpc");
  }

  @Test
  void aClientThatProvokesFramesAndDoesNotReadIsClosed() {
    client.setReading(false);
    String longEncoding = "x".repeat(3_000);
    for (int stream = 1; stream < 400; stream += 2) {
      client.grpc(stream, "grpc-encoding", longEncoding);
    }
    assertThat(client.channel.isOpen()).isFalse();
  }

  @Test
  void aFloodOfSettingsFromAClientThatDoesNotReadEndsTheConnection() {
    client.setReading(false);
    ByteBuf flood = client.channel.alloc().heapBuffer();
    for (int i = 0; i < 60_000; i++) {
      flood.writeInt(Http2FrameTypes.SETTINGS).writeZero(5);
    }
    client.channel.writeInbound(flood);
    assertThat(client.channel.isOpen()).isFalse();
  }

  @Test
  void aFloodOfEmptyFramesEndsTheConnection() {
    client.call(1);
    for (int i = 0; i <= 100; i++) {
      client.data(1, new byte[0], false);
    }
    assertThat(client.read()).containsExactly("GOAWAY 1 ENHANCE_YOUR_CALM too many empty DATA frames");
  }

  @Test
  void resetCallsHoldNothing() {
    for (int stream = 1; stream < 1_000; stream += 2) {
      client.call(stream, "grpc-timeout", "1H");
      client.reset(stream);
    }
    assertThat(client.memory.usedBytes()).isZero();
    assertThat(client.read()).isEmpty();
  }
}
