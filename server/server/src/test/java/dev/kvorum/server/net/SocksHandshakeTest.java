package dev.kvorum.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.net.HttpProxy;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.Future;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The bytes are those of RFC 1928 and RFC 1929.
class SocksHandshakeTest {
  private static final String CONNECTED = "05000001000000000000";

  private final EmbeddedChannel connection = new EmbeddedChannel();

  @ParameterizedTest
  @CsvSource({"m1:2380, 03026d31", "192.0.2.1:2380, 01c0000201", "[::2]:2380, 0400000000000000000000000000000002"})
  void theProxyGetsTheTargetAndLaterBytesPass(String target, String address) {
    Future<Channel> opened = open("socks5://proxy", target);
    assertThat(hex(connection.readOutbound())).isEqualTo("050100");
    receive("0500");
    assertThat(hex(connection.readOutbound())).isEqualTo("050100" + address + "094c");
    assertThat(opened.isDone()).isFalse();

    receive(CONNECTED + "2a");

    assertThat(opened.isSuccess()).isTrue();
    assertThat(hex(connection.readInbound())).isEqualTo("2a");
    assertThat(connection.pipeline().first()).isNull();
  }

  @Test
  void theCredentialsOfTheUrlAreSent() {
    Future<Channel> opened = open("socks5h://a:b@proxy", "m1:2380");
    receive("0502" + "0100" + CONNECTED);

    assertThat(hex(connection.readOutbound())).isEqualTo("05020002");
    assertThat(hex(connection.readOutbound())).isEqualTo("0101610162");
    assertThat(opened.isSuccess()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "05ff, no acceptable authentication", "05020101, authentication failed", "48, invalid response",
    "050005050001000000000000, CONNECTION_REFUSED", "05, i/o timeout"
  })
  void aFailureHasItsReasonAndClosesTheConnection(String responses, String reason) {
    Future<Channel> opened = open("socks5://a:b@proxy", "m1:2380");
    receive(responses);
    connection.advanceTimeBy(1, TimeUnit.MINUTES);
    connection.runPendingTasks();

    assertThat(opened.cause()).hasMessageContaining(reason);
    assertThat(connection.isOpen()).isFalse();
  }

  private Future<Channel> open(String url, String target) {
    HttpProxy proxy = Objects.requireNonNull(HttpProxy.forHttp(Map.of("HTTP_PROXY", url), false, "m1", 2380));
    assertThat(proxy.port()).isEqualTo(1080);
    return ProxyRoute.open(connection, proxy, target, false);
  }

  private void receive(String hex) {
    for (byte each : ByteBufUtil.decodeHexDump(hex)) {
      connection.writeInbound(Unpooled.wrappedBuffer(new byte[] {each}));
    }
  }

  private static String hex(ByteBuf bytes) {
    String hex = ByteBufUtil.hexDump(bytes);
    bytes.release();
    return hex;
  }
}
