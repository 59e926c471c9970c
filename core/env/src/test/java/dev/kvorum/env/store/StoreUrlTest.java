package dev.kvorum.env.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.nio.file.Path;
import java.text.ParseException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoreUrlTest {
  @ParameterizedTest
  @CsvSource({
    "file:///var/b, /var/b",
    "FILE://localhost/var/b/, /var/b",
    "file:/var/b, /var/b",
    "file:///a b+c@d, /a b+c@d",
    "file:///a%20b%25%3f%23, /a b%?#"
  })
  void aFileUrlNamesADirectory(String text, String path) throws ParseException {
    StoreUrl url = StoreUrl.parse(text);
    assertThat(url).isEqualTo(new StoreUrl.Directory(Path.of(path))).isEqualTo(StoreUrl.parse(url.toString()));
  }

  @Test
  void anS3UrlHasAPrefixAndThreeParameters() throws ParseException {
    assertThat(StoreUrl.parse("s3://b/p/%C3%A4+?path-style=false&endpoint=http%3A%2F%2F[::1]:9000&region=r"))
        .isEqualTo(new StoreUrl.Bucket("b", "p/ä+/", URI.create("http://[::1]:9000"), "r", false));
    assertThat(StoreUrl.parse("s3://b/")).isEqualTo(new StoreUrl.Bucket("b", "", null, null, null));
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3://b", "s3://b/p/q%20%40%25", "s3://b?endpoint=http://h:1/s3&region=r&path-style=true"})
  void anS3UrlIsPrintedAsItIsWritten(String text) throws ParseException {
    assertThat(StoreUrl.parse(text)).hasToString(text);
  }

  @ParameterizedTest
  @CsvSource({
    "/var/hunter2, write file:// before",
    "https://key:hunter2@host, must begin with",
    "file://var/hunter2, three slashes",
    "file://, three slashes",
    "file:///a?hunter2, no parameters",
    "file:///a#hunter2, no fragment",
    "file:///a%hunter2, invalid escape",
    "file:///a%2, invalid escape",
    "file:///a%00, control characters",
    "s3://, name of a bucket",
    "s3://host:9000/b, name of a bucket",
    "s3://key:hunter2@b, AWS_SECRET_ACCESS_KEY",
    "s3://key/hunter2@b, AWS_SECRET_ACCESS_KEY",
    "s3://b?secret=hunter2, unknown parameter",
    "s3://b?hunter2, unknown parameter",
    "s3://b?endpoint=http://key:hunter2%40host, without credentials",
    "s3://b?endpoint=http://host?hunter2, without credentials",
    "s3://b?endpoint=host:9000, https://",
    "s3://b?endpoint=http://host:99999, valid host",
    "s3://b?region=, region must be",
    "s3://b?region=a&region=b, repeat",
    "s3://b?path-style=hunter2, true or false",
    "s3://b//p, prefix must not",
    "s3://b/p/.., prefix must not",
    "s3://b/%FF, UTF-8"
  })
  void aWrongUrlIsRefusedAndNotQuoted(String text, String reason) {
    assertThatThrownBy(() -> StoreUrl.parse(text))
        .isInstanceOf(ParseException.class)
        .hasMessageContaining(reason)
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void withoutTheS3ModuleTheErrorNamesItsJar() {
    assertThatIOException()
        .isThrownBy(() -> S3Module.open(new StoreUrl.Bucket("b", "", null, null, null)))
        .withMessageContaining("s3:// needs lib/kvorum-s3.jar");
  }
}
