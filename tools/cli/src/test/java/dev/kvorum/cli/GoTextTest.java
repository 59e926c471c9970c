package dev.kvorum.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.env.NativeText;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Expected values were printed by Go 1.26's `strconv`.
class GoTextTest {
  @ParameterizedTest
  @CsvSource({
    "0,0,0", "-0x1F,0,-31", "0o17,0,15", "017,0,15", "0b101,0,5", "1_000,0,1000", "+7,0,7", "ff,16,255", "010,10,10",
    "9223372036854775807,0,9223372036854775807", "-9223372036854775808,0,-9223372036854775808"
  })
  void readsNumbers(String text, int base, long number) throws BadValueException {
    assertThat(GoText.number(text, base)).isEqualTo(number);
  }

  @ParameterizedTest
  @CsvSource({
    "x,invalid syntax", "'',invalid syntax", "-,invalid syntax", "0x,invalid syntax", "09,invalid syntax",
    "1__0,invalid syntax", "1_,invalid syntax", "0a7,invalid syntax", "9223372036854775808,value out of range",
    "-9223372036854775809,value out of range", "99999999999999999999999,value out of range"
  })
  void refusesWhatIsNoNumber(String text, String why) {
    assertThatThrownBy(() -> GoText.number(text, 0))
        .hasMessage("strconv.ParseInt: parsing \"" + text + "\": " + why);
  }

  @Test
  void readsUnsignedNumbersByTheirBits() throws BadValueException {
    assertThat(GoText.unsigned("18446744073709551615", 10)).isEqualTo(-1);
    assertThatThrownBy(() -> GoText.unsigned("18446744073709551616", 10))
        .hasMessage("strconv.ParseUint: parsing \"18446744073709551616\": value out of range");
  }

  @Test
  void quotesAsGoDoesAndReadsItAgain() throws BadValueException {
    byte[] bytes = {'a', '"', '\\', '\n', 0, 0x7f, (byte) 0xff, (byte) 0xc3, (byte) 0xa9, (byte) 0xc2, (byte) 0xa0};
    String quoted = "\"a\\\"\\\\\\n\\x00\\x7f\\xffé\\u00a0\"";
    assertThat(GoText.quote(NativeText.decode(bytes))).isEqualTo(quoted);
    assertThat(NativeText.encode(GoText.unquote(quoted))).isEqualTo(bytes);
    assertThat(GoText.unquote("\"\\101\\x42\\u00e9\\U0001F600\"")).isEqualTo("ABé😀");
    assertThat(GoText.unquote("`\\n`")).isEqualTo("\\n");
  }

  @ParameterizedTest
  @CsvSource(quoteCharacter = '`', value = {"\"", "\"a", "\"\\q\"", "\"\\x1\"", "\"\\ud800\"", "\"\\777\"", "\"\\\""})
  void refusesWhatIsNotQuotedWell(String text) {
    assertThatThrownBy(() -> GoText.unquote(text)).hasMessage("invalid syntax");
  }
}
