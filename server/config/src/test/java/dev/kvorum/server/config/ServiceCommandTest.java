package dev.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceCommandTest {
  private static StartRequest read(String line) {
    return Arguments.read("etcd", List.of(line.split(" ")), Map.of(), () -> "");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "gateway --endpoints=a:1 start, gateway start --endpoints=a:1",
    "gateway --endpoints a:1 start --retry-delay 5s, gateway start --endpoints=a:1 --retry-delay=5s",
    "gateway --insecure-discovery start, gateway start --insecure-discovery",
    "grpc-proxy --namespace start --debug=true start, grpc-proxy start --namespace=start --debug"
  })
  void flagsMayPrecedeStart(String line, String usual) {
    assertThat(read(line)).isNotInstanceOf(StartRequest.Refused.class).isEqualTo(read(usual));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "gateway, 0, Usage:",
    "gateway -h, 0, Usage:",
    "gateway --endpoints=a:1 --help start, 0, Usage:",
    "gateway --endpoints=a:1, 1, the command \"start\" is missing",
    "gateway --endpoints=a:1 stop, 1, unknown command \"stop\"",
    "gateway --nonsense=1 start, 1, flag provided but not defined"
  })
  void otherLinesStartNothing(String line, int status, String text) {
    assertThat(read(line))
        .isInstanceOfSatisfying(
            StartRequest.Refused.class,
            refusal -> {
              assertThat(refusal.exitCode()).isEqualTo(status);
              assertThat(refusal.line()).startsWith(text);
            });
  }

  @ParameterizedTest(name = "{0} {1}")
  @CsvSource({
    "gateway, --endpoints=, a:1, b:2",
    "grpc-proxy, --endpoints=, 'a:1,b:2', c:3",
    "grpc-proxy, --listen-cipher-suites=, TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384"
  })
  void aRepeatedListIsJoined(String service, String flag, String first, String second) {
    StartRequest joined = read(service + " start " + flag + first + "," + second);
    assertThat(joined).isNotInstanceOf(StartRequest.Refused.class);
    assertThat(read(String.join(" ", service, flag + first, "start", flag + second))).isEqualTo(joined);
    assertThat(read(String.join(" ", service, "start", flag, flag + first, flag + second, flag))).isEqualTo(joined);
  }
}
