package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.server.config.ProxyConfig;
import dev.kvorum.server.net.EventLoops;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpstreamChannelTest {
  private static void sendAway(Socket connection, Http2Error code, String reason) throws IOException {
    DataOutputStream out = new DataOutputStream(connection.getOutputStream());
    startFrame(out, Http2FrameTypes.SETTINGS, 0);
    startFrame(out, Http2FrameTypes.GO_AWAY, 2 * Integer.BYTES + reason.length());
    out.writeInt(0);
    out.writeInt((int) code.code());
    out.writeBytes(reason);
  }

  private static void startFrame(DataOutputStream out, byte type, int length) throws IOException {
    out.writeInt((length << Byte.SIZE) | type);
    out.writeByte(0);
    out.writeInt(0);
  }

  @ParameterizedTest
  @CsvSource({"ENHANCE_YOUR_CALM, too_many_pings, 30", "NO_ERROR, graceful_stop, 15"})
  void theNextConnectionPingsLessOftenIfTheMemberAsksForThat(Http2Error code, String reason, long seconds)
      throws Exception {
    EventLoops loops = new EventLoops(1);
    ChannelGroup sockets = new DefaultChannelGroup(loops.next());
    try (ServerSocket member = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      member.setSoTimeout(20_000);
      ProxyConfig config = TestProxy.config(member.getLocalPort(), "--dial-keepalive-time=15s");
      UpstreamDialer dialer = UpstreamDialer.of("127.0.0.1:" + member.getLocalPort(), config.cluster());
      UpstreamChannel channel = new UpstreamChannel(dialer, config, loops.next(), sockets, () -> {});
      channel.start();

      try (Socket first = member.accept()) {
        sendAway(first, code, reason);
        member.accept().close();
      }

      channel.retire();
      assertThat(channel.pingNanos()).isEqualTo(TimeUnit.SECONDS.toNanos(seconds));
    } finally {
      sockets.close();
      loops.end();
    }
  }
}
