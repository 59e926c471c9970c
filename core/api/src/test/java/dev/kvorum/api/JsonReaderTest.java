package dev.kvorum.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonReaderTest {
  @ParameterizedTest
  @ValueSource(strings = {"0", "-12.5e+3", " 12 ", "true", "null\n", "[ ]", "{\"a\":[1,{}]}"})
  void aValueThatIsNoStringIsReturnedAsItIs(String json) throws IOException {
    assertThat(JsonReader.unquote(json)).isEqualTo(json);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", "-", "1.", "01", "+1", "1x", "1 2", "1,", "{}{}", "[1,]", "tru", "\"\n\"", "\"a\"b"})
  void invalidJsonIsRefused(String json) {
    assertThatThrownBy(() -> JsonReader.unquote(json)).isInstanceOf(IOException.class);
  }

  @Test
  void everyEscapeIsDecoded() throws IOException {
    assertThat(JsonReader.unquote("\"ä\\\"\\\\\\/\\b\\f\\n\\r\\t\\u00E4\\ud83d\\ude00z\""))
        .isEqualTo("ä\"\\/\b\f\n\r\tä😀z");
  }

  @Test
  void rawMembersKeepTheirNamesAndTheirText() throws IOException {
    assertThat(JsonReader.rawMembers("{ \"Ä\" : { \"b\" : [1, \"}\"] } , \"c\":1e3,\"d\":\"\\n\" }"))
        .containsExactly(entry("Ä", "{ \"b\" : [1, \"}\"] }"), entry("c", "1e3"), entry("d", "\"\\n\""));
  }

  @Test
  void aDocumentHasAtMostAHundredLevels() throws IOException {
    String deepest = "[".repeat(100) + "]".repeat(100);
    assertThat(JsonReader.unquote(deepest)).isEqualTo(deepest);
    assertThatThrownBy(() -> JsonReader.unquote("[" + deepest + "]")).hasMessage("JSON: exceeded max depth");
  }
}
