package dev.kvorum.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EndpointTest {
  @ParameterizedTest
  @CsvSource({
    "127.0.0.1:2379, 127.0.0.1, 2379, , OPTIONAL, 127.0.0.1:2379",
    "http://etcd.local:2379, etcd.local, 2379, , NONE, etcd.local:2379",
    "https://etcd.local:2379/, etcd.local, 2379, , TLS, etcd.local:2379",
    "HTTPS://[::1]:2379, ::1, 2379, , TLS, [::1]:2379",
    "[::1]:2379, ::1, 2379, , OPTIONAL, [::1]:2379",
    "::1, ::1, -1, , OPTIONAL, [::1]",
    "localhost, localhost, -1, , OPTIONAL, localhost",
    "localhost:http, localhost, -1, , OPTIONAL, localhost",
    "unix:///run/etcd.sock, etcd.sock, -1, /run/etcd.sock, OPTIONAL, localhost",
    "unix://etcd.sock:1, etcd.sock, -1, etcd.sock:1, OPTIONAL, localhost",
    "unixs:dir/localhost:1, localhost, -1, dir/localhost:1, TLS, localhost",
  })
  void isReadInAllFormsThatEtcdsToolsTake(
      String text, String host, int port, String path, Endpoint.Security security, String authority) {
    Endpoint endpoint = Endpoint.parse(text);
    assertThat(endpoint).isEqualTo(new Endpoint(text, host, port, path, security));
    assertThat(endpoint.authority()).isEqualTo(authority);
  }
}
