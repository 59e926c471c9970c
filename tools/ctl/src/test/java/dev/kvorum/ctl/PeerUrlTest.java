package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PeerUrlTest {
  @ParameterizedTest
  @ValueSource(strings = {"http://a:1", " https://[::1]:2380", "unix:///tmp/a", "unixs://a:1"})
  void whatCanBeReachedIsTaken(String url) {
    assertThatCode(() -> PeerUrl.check(url)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({
    "nowhere, 'URL scheme must be http, https, unix, or unixs: nowhere'",
    "ftp://a:1, 'URL scheme must be http, https, unix, or unixs: ftp://a:1'",
    "http://a, 'URL address does not have the form \"host:port\": http://a'",
    "http://::1:2380, 'URL address does not have the form \"host:port\": http://::1:2380'",
    "http://[::1], 'URL address does not have the form \"host:port\": http://[::1]'",
    "http://a:1/, 'URL must not contain a path: http://a:1/'",
    "http://[::1%lo]:1, 'URL is invalid: http://[::1%lo]:1'",
  })
  void whatCannotSaysWhy(String url, String reason) {
    assertThatThrownBy(() -> PeerUrl.check(url)).hasMessage(reason);
  }
}
