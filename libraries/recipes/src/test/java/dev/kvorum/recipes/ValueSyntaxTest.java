package dev.kvorum.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

import dev.kvorum.client.Bytes;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ValueSyntaxTest {
  @ParameterizedTest
  @CsvSource({"250ms,PT0.25S", "1.5s,PT1.5S", "1h30m,PT90M", "1 h 30 m,PT90M", "7d,P7D", "0,PT0S", "PT5S,PT5S"})
  void durationsAreReadInTheUsualNotations(String text, Duration expected) {
    assertThat(ValueSyntax.parseDuration(text)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"90S", "1M30S", "\"90s\"", "'1m30s'\r\n", " 90000MS ", "pt90s"})
  void aDurationMayHaveQuotesAndCapitals(String text) {
    assertThat(ValueSyntax.parseDuration(text)).hasSeconds(90);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "5", "5sec", "x5s", "-5s", "1,5s", "5M", "99999999999d"})
  void anUnclearDurationIsRefused(String text) {
    assertThatRuntimeException().isThrownBy(() -> ValueSyntax.parseDuration(text));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "NaN", "1e999", "1,5", "7d"})
  void anUnclearNumberIsRefused(String text) {
    assertThatIllegalArgumentException().isThrownBy(() -> ValueSyntax.parseDouble(text));
  }

  @Test
  void aMisspelledBooleanIsNotFalse() {
    assertThat(ValueSyntax.parseBoolean(" TRUE")).isTrue();
    assertThat(ValueSyntax.parseBoolean("off")).isFalse();
    assertThatIllegalArgumentException().isThrownBy(() -> ValueSyntax.parseBoolean("ture"));
  }

  @Test
  void textLosesOnlyWhatAnEditorAdds() {
    assertThat(ValueSyntax.text(Bytes.of("\uFEFF a\nb \r\n"))).isEqualTo(" a\nb ");
    assertThatIllegalArgumentException().isThrownBy(() -> ValueSyntax.text(Bytes.of((byte) 0xff, (byte) 0xfe)));
  }
}
