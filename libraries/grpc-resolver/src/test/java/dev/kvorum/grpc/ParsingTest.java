package dev.kvorum.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ParsingTest {
  @ParameterizedTest
  @CsvSource({
    "etcd:///orders, orders, orders",
    "etcd:/orders, orders, orders",
    "etcd:orders, orders, orders",
    "etcd:///orders.example.com:443, orders.example.com:443, orders.example.com:443",
    "etcd:///services/orders, services/orders, services%2Forders",
    "etcd:////services/orders, /services/orders, %2Fservices%2Forders",
    "etcd:///caf%C3%A9%3F@1, café?@1, caf%C3%A9%3F%401"
  })
  void theServiceIsThePathWithoutItsFirstSlash(URI uri, String service, String authority) {
    assertThat(ServiceTarget.parse(uri).service()).isEqualTo(service);
    assertThat(ServiceTarget.parse(uri).authority()).isEqualTo(authority);
  }

  @ParameterizedTest
  @CsvSource({
    "etcd:///, no service name",
    "etcd:///orders/, ends with a slash",
    "etcd://orders, has a host",
    "etcd://localhost:2379/orders, has a host",
    "etcd:///orders?zone=a, query",
    "etcd:///orders#a, fragment"
  })
  void anInvalidTargetIsRefused(URI uri, String problem) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ServiceTarget.parse(uri))
        .withMessageContainingAll(uri.toString(), problem, "etcd:///SERVICE");
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.1:1, true", "[::1]:65535, true", "[::1%1]:80, true", "my_host:80, false", "1.a-b.:80, false"})
  void aHostIsAnIpAddressOrAName(String text, boolean isIp) {
    HostAndPort address = HostAndPort.parse(text).orElseThrow();

    assertThat(address.host() + ":" + address.port()).isEqualTo(text);
    assertThat(address.ip() != null).isEqualTo(isIp);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "", "host", ":80", "host:", "host:0", "host:65536", "host:99999999999", "host:http", "::1:80", "[host]:80",
        "[:::]:80", "127.0.0.256:80", "127.1:80", "http://host:80", "unix:///socket", "a b:80"
      })
  void anInvalidAddressIsRefused(String text) {
    assertThat(HostAndPort.parse(text)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"host:80\r\n", " host:80 ", "\"host:80\""})
  void anAddressMayComeFromAnEnvFile(String text) {
    assertThat(HostAndPort.parse(text)).contains(new HostAndPort("host", null, 80));
  }
}
