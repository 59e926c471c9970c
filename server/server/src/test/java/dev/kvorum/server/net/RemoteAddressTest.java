package dev.kvorum.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class RemoteAddressTest {
  @Test
  void addressesHaveTheFormOfEtcdsLogs() {
    assertThat(RemoteAddress.text(new InetSocketAddress("127.0.0.1", 4711))).isEqualTo("127.0.0.1:4711");
    assertThat(RemoteAddress.text(new InetSocketAddress("::1", 4711))).isEqualTo("[::1]:4711");
  }
}
