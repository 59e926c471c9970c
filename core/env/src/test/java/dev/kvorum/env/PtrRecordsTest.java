package dev.kvorum.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PtrRecordsTest {
  private static final int HEADER_BYTES = 12;
  private static final int PTR = 12;

  @ParameterizedTest
  @CsvSource({
    "10.0.0.200, 200.0.0.10.in-addr.arpa.",
    "fd00::1a, a.1.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.d.f.ip6.arpa."
  })
  void everyNameOfAnAddressIsReturned(String address, String question) throws Exception {
    try (DatagramSocket server = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      server.setSoTimeout(30_000);
      String url = "dns://127.0.0.1:" + server.getLocalPort();
      FutureTask<List<String>> names =
          new FutureTask<>(() -> PtrRecords.find(url, InetAddress.ofLiteral(address).getAddress()));
      Thread.ofPlatform().daemon().start(names);

      DatagramPacket packet = new DatagramPacket(new byte[512], 512);
      server.receive(packet);
      ByteBuffer message = ByteBuffer.wrap(packet.getData()).position(HEADER_BYTES);
      StringBuilder asked = new StringBuilder();
      for (int length = message.get(); length > 0; length = message.get()) {
        byte[] label = new byte[length];
        message.get(label);
        asked.append(new String(label, StandardCharsets.US_ASCII)).append('.');
      }
      assertThat(asked).hasToString(question);

      // the query becomes a response with two records, which name the hosts "a" and "b"
      message.putShort(2, (short) 0x8580).putShort(6, (short) 2).position(message.position() + 4);
      for (byte host : new byte[] {'a', 'b'}) {
        message.putShort((short) (0xc000 | HEADER_BYTES)).putShort((short) PTR).putShort((short) 1).putInt(60);
        message.putShort((short) 3).put(new byte[] {1, host, 0});
      }
      server.send(new DatagramPacket(message.array(), message.position(), packet.getSocketAddress()));
      assertThat(names.get(30, TimeUnit.SECONDS)).containsExactlyInAnyOrder("a", "b");
    }
  }
}
