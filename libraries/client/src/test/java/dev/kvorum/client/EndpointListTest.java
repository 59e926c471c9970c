package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointListTest {
  @Test
  void endpointsMayBeSeparatedByCommas() {
    assertThat(Settings.of("a:1, https://b:2,", "unix:/run/c,d").endpoints())
        .containsExactly("a:1", "https://b:2", "unix:/run/c,d");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\"https://a:1,b:2\"", "'https://a:1,b:2'\r\n", "\"https://a:1\", \"b:2\"", "https://a:1\r\nb:2\r\n",
        "\uFEFF https://a:1 , b:2\n"
      })
  void quotesAndLineBreaksOfAnEnvFileAreIgnored(String text) {
    assertThat(Settings.of(text).endpoints()).containsExactly("https://a:1", "b:2");
    assertThat(Settings.of(text.split(",")).endpoints()).containsExactly("https://a:1", "b:2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "https://a | address a: missing port in address",
        "a:1 b:2 | address a:1 b:2: too many colons in address",
        "a:99999 | address 99999: invalid port",
        "a:1/ | address a: invalid port",
        "htps://a:1 | address htps://a:1: the scheme is not http, https, unix or unixs"
      })
  void connectingToOnlyMalformedEndpointsFailsAtOnce(String endpoint, String message) {
    assertThatIllegalArgumentException().isThrownBy(() -> Etcd.connect(endpoint).close()).withMessage(message);
  }

  @Test
  void oneWellFormedEndpointIsEnough() {
    assertThat(Settings.of("a", "b:2").cluster().endpoints()).containsExactly("a", "b:2");
  }
}
