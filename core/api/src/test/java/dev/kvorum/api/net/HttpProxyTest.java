package dev.kvorum.api.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpProxyTest {
  @ParameterizedTest(name = "NO_PROXY={0}, {1}:2379 is direct: {2}")
  @CsvSource(
      delimiter = '|',
      value = {
        "'' | a.test | false",
        "'' | localhost | true",
        "'' | 127.1.2.3 | true",
        "'' | ::1 | true",
        "* | a.test | true",
        "x, A.Test | a.test | true",
        "a.test | b.a.test | true",
        "a.test | ba.test | false",
        ".a.test | a.test | false",
        "*.a.test | b.a.test | true",
        "a.test:2379 | a.test | true",
        "a.test:2380 | a.test | false",
        ":2379 | a.test | false",
        "10.0.0.1 | 10.0.0.1 | true",
        "0.0.1 | 10.0.0.1 | false",
        "10.0.0.0/9 | 10.127.0.1 | true",
        "10.0.0.0/9 | 10.128.0.1 | false",
        "10.0.0.0/99 | 10.0.0.0 | false",
        "0.0.0.0/0 | a.test | false",
        "fd00::/8 | fd12::1 | true",
        "fd00::1 | fd00:0::1 | true",
        "[fd00::1]:2379 | fd00::1 | true"
      })
  void noProxyIsReadAsInGo(String list, String host, boolean direct) {
    assertThat(HttpProxy.forGrpc(Map.of("HTTPS_PROXY", "p:1", "no_proxy", list), host, 2379) == null).isEqualTo(direct);
  }

  @Test
  void theSchemeSelectsTheVariableAndUpperCaseComesFirst() {
    Map<String, String> variables =
        Map.of("HTTPS_PROXY", "http://[fd00::1]/", "https_proxy", "no:1", "HTTP_PROXY", "", "http_proxy", "u:a+b@p:8");
    assertThat(HttpProxy.forGrpc(variables, "a", 1)).hasToString("[fd00::1]:443");
    assertThat(HttpProxy.forHttp(variables, true, "a", 1)).hasToString("[fd00::1]:80");
    assertThat(HttpProxy.forHttp(variables, false, "a", 1)).isEqualTo(new HttpProxy("http", "p", 8, "u", "a+b"));
    assertThat(HttpProxy.forGrpc(Map.of("HTTP_PROXY", "p:1"), "a", 1)).isNull();
  }

  @Test
  void aTargetCannotAddLinesToTheRequest() {
    assertThatIOException().isThrownBy(() -> new HttpProxy("http", "p", 1, null, "").connectRequest("a\r\nX: y:1"));
  }
}
