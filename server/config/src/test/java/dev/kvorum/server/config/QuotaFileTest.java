package dev.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.env.Bytes;
import dev.kvorum.server.config.QuotaFile.Quota;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QuotaFileTest {
  private static final String TEXT =
      """
      # Teams
      quotas:
        - prefix: /é/
          bytes: 1.5 Ki
          keys: 10_000
        - {prefix: "", bytes: 0, history: true}
        - prefix-hex: 00FF
          keys: 0
          warn-only: yes
      """;
  private static final List<Quota> QUOTAS =
      List.of(
          new Quota(Bytes.utf8("/é/"), 1_536, 10_000, false, false), new Quota(Bytes.EMPTY, 0, -1, true, false),
          new Quota(Bytes.wrap(new byte[] {0, -1}), -1, 0, false, true));

  @TempDir Path directory;

  private List<Quota> read(byte[] content) throws Exception {
    return new QuotaFile(Files.write(directory.resolve("q"), content).toString()).read();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
  void theEncodingAndTheLineEndsDoNotMatter(String encoding) throws Exception {
    assertThat(read(TEXT.getBytes(encoding))).isEqualTo(QUOTAS);
    assertThat(read(("\uFEFF" + TEXT.replace("\n", " \r\n")).getBytes(encoding))).isEqualTo(QUOTAS);
  }

  @Test
  void noQuotasAreAnEmptyList() throws Exception {
    assertThat(QuotaFile.parse("quotas: []")).isEmpty();
  }

  /// `;` ends a line.
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      ``                                                | line 1: the file is empty
      quotas:                                           | line 1: quotas is not a list
      - prefix: a                                       | line 1: expected "quotas:"
      quota:;- prefix: a                                | line 1: unknown key "quota"; did you mean quotas?
      quotas:;- a                                       | line 2: expected a quota
      quotas:;- prefix: a;  key: 1                      | line 3: unknown key "key"; did you mean keys?
      quotas:;- prefix: a                               | line 2: the quota has no limit
      quotas:;- keys: 1                                 | line 2: the quota has no prefix
      quotas:;- prefix:;  keys: 1                       | line 2: prefix needs one value
      quotas:;- prefix: /a/*;  keys: 1                  | line 2: the prefix "/a/*" has a space, a quote or a wildcard
      quotas:;- prefix: “a”;  keys: 1                   | line 2: the prefix "“a”" has
      quotas:;- prefix: a;  prefix-hex: 00;  keys: 1    | line 3: the quota has both
      quotas:;- prefix-hex: 0;  keys: 1                 | line 2: invalid value "0" for prefix-hex
      quotas:;- prefix: a;  keys: 1.000                 | line 3: invalid value "1.000" for keys
      quotas:;- prefix: a;  bytes: -1                   | line 3: invalid value "-1" for bytes
      quotas:;- prefix: a;  bytes: 1,5Gi                | line 3: invalid value "1,5Gi" for bytes
      quotas:;- prefix: a;  keys: 1;  history: true     | line 2: history counts only towards bytes
      quotas:;- prefix: a;  keys: 1;  warn-only: maybe  | line 4: invalid value "maybe" for warn-only
      quotas:;- prefix: a;  keys: 1;  prefix: b         | line 4: "prefix" is given twice
      quotas:;- {prefix: a, keys: 1};- {prefix-hex: 61, keys: 2} | line 3: line 2 has the same prefix
      quotas: [];---;quotas: []                         | line 2: a second document
      quotas:;- prefix: a;\tkeys: 1                     | line 3 begins with a tab
      """)
  void aMistakeIsRefusedWithItsLine(String lines, String message) {
    assertThatThrownBy(() -> read(lines.replace(';', '\n').getBytes(StandardCharsets.UTF_8)))
        .hasMessageStartingWith("quota file " + directory.resolve("q") + ": line ")
        .hasMessageContaining(message);
  }

  @Test
  void aBadOrMissingFileStopsTheStart() throws Exception {
    Path bad = Files.writeString(directory.resolve("bad"), "quotas:\n- prefix: a\n");
    Map.of(bad, "line 2", directory.resolve("missing"), "no such file", directory, "must be a regular file")
        .forEach(
            (file, cause) ->
                assertThat(Arguments.read("etcd", List.of("--quota-file=" + file), Map.of(), () -> ""))
                    .isInstanceOfSatisfying(
                        StartRequest.Refused.class,
                        refused -> assertThat(refused.notes().getLast().toString()).contains(cause)));
  }
}
