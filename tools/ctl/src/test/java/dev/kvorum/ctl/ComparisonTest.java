package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.cli.ToolException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComparisonTest {
  /// The encodings are those that Go's client sends.
  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      value = {
        "val(\"a\") = \"x\", 10031a01613a0178",
        "mod(\"a\") > \"7\", 080110021a01613007",
        "create(\"a\") != \"0\", 080310011a01612800",
        "ver(\"a\") < \"2\", 08021a01612002",
        "lease(\"a\") = \"1f\", 10041a0161401f"
      })
  void isWhatWasTyped(String line, String encoded) throws ToolException {
    assertThat(HexFormat.of().formatHex(Comparison.parse(line))).isEqualTo(encoded);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "nonsense | malformed comparison: nonsense",
        "val(\"a\") = 1 | malformed comparison: val(\"a\") = 1; got val(\"a\") = \"\"",
        "val(a) | malformed comparison: val(a); got val(\"\")  \"\"",
        "foo(\"a\") = \"1\" | malformed comparison: foo(\"a\") = \"1\" (unknown target foo)",
        "ver(\"a\") ~ \"1\" | malformed comparison: ver(\"a\") ~ \"1\" (unknown operator ~)",
        "ver(\"a\") = \"x\" | invalid txn compare request: ver(\"a\") = \"x\""
      })
  void refusesWhatIsNone(String line, String complaint) {
    assertThatThrownBy(() -> Comparison.parse(line)).hasMessage(complaint);
  }

  @Test
  void wordsOfARequestMayStandInQuotes() throws ToolException {
    assertThat(QuotedWords.of("put 'a b' \"c\\x20\\\"d\\\"\" e\"f  --prev-kv \"open"))
        .isEqualTo(List.of("put", "a b", "c \"d\"", "e\"f", "--prev-kv", "open"));
  }
}
