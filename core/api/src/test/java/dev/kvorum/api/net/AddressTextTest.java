package dev.kvorum.api.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddressTextTest {
  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.1", "::", "::1", "1::", "10::a0:0", "1:0:2:3:4:5:6:7", "1::2:0:0:3:4", "1:0:0:2::3"})
  void theShortestFormIsPrinted(String text) {
    assertThat(Addresses.text(Objects.requireNonNull(Addresses.parse(text)))).isEqualTo(text);
  }
}
