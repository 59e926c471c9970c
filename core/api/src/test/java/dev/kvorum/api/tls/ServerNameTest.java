package dev.kvorum.api.tls;

import static org.assertj.core.api.Assertions.assertThat;

import javax.net.ssl.SNIHostName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerNameTest {
  @ParameterizedTest
  @CsvSource({"etcd, etcd", "db.example.test, db.example.test", "db.example.test., db.example.test"})
  void aDnsNameIsSentWithoutItsTrailingDot(String host, String sent) {
    assertThat(ServerName.of(host)).containsExactly(new SNIHostName(sent));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ".", "127.0.0.1", "::1", "shop_etcd_1", "/run/etcd/peer.sock"})
  void noNameIsSentThatAServerMayRefuse(String host) {
    assertThat(ServerName.of(host)).isEmpty();
  }
}
