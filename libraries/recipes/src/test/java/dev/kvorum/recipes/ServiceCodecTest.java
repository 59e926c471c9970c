package dev.kvorum.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.KeyValue;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceCodecTest {
  @Test
  void anInstanceIsWrittenAsGoWritesIt() {
    assertThat(ServiceCodec.encode(ServiceInstance.of("a:1")).text())
        .isEqualTo("{\"Op\":0,\"Addr\":\"a:1\",\"Metadata\":null}");
  }

  @Test
  void anyTextSurvivesTheRoundTrip() {
    ServiceInstance instance = new ServiceInstance("a/1", "[::1]:80", Map.of("Zone\"", "<é>\n\\", "zone\"", "null"));
    assertThat(decode(ServiceCodec.encode(instance).text())).isEqualTo(instance);
  }

  @Test
  void metadataOfOtherTypesAppearsAsJson() {
    assertThat(decode("{\"addr\": \"a\", \"Metadata\": {\"w\": 1.5 , \"o\": {\"Addr\":[1]}}}").metadata())
        .isEqualTo(Map.of("w", "1.5", "o", "{\"Addr\":[1]}"));
    assertThat(decode("{\"Addr\":\"a\",\"Metadata\":\"blue\"}").metadata()).isEqualTo(Map.of("value", "blue"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a:1", "null", "[]", "{}", "{\"Addr\":1}", "{\"Addr\":\"\"}", "{\"Addr\":\"a\"} x"})
  void anotherValueIsRefusedWithItsKey(String value) {
    assertThatThrownBy(() -> decode(value)).isInstanceOf(InvalidValueException.class).hasMessageContaining("s/a/1");
  }

  private static ServiceInstance decode(String value) {
    return ServiceCodec.decode("s/", new KeyValue(Bytes.of("s/a/1"), Bytes.of(value), 1, 1, 1, 0), warning -> {});
  }
}
