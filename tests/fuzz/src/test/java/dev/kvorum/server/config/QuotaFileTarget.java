package dev.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.fuzz.Target;
import dev.kvorum.server.config.QuotaFile.Quota;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/// The file of `--quota-file`, and with it the reader of YAML that the configuration file uses too.
public final class QuotaFileTarget implements Target {
  private static final String BY_HAND =
      """
      %YAML 1.2
      ---
      quotas: # a comment
        - &first {prefix: /app/, bytes: &size 1.5 Gi, warn-only: yes}
        - prefix: "/\\u00e9\\U0001F600\\x41 "
          bytes: *size
          history: !!bool true
        - <<: *first
          prefix: >-
            /folded
          keys: 10_000
      """;

  @Override
  public int inputBytesMax() {
    return 1 << 16;
  }

  @Override
  public List<byte[]> seeds() throws ValueException {
    String written = textOf(QuotaFile.parse(BY_HAND));
    return List.of(
        BY_HAND.getBytes(StandardCharsets.UTF_8), written.getBytes(StandardCharsets.UTF_8),
        written.getBytes(StandardCharsets.UTF_16));
  }

  @Override
  public void run(byte[] input) throws IOException, ValueException {
    String text;
    List<Quota> quotas;
    try {
      text = ConfigText.decode(input);
      quotas = QuotaFile.parse(text);
    } catch (ValueException refused) {
      assertThat(refused.getMessage()).matches("(?s)(line \\d+|error converting YAML to JSON: yaml): .*");
      throw new IOException(refused);
    }
    assertThat(QuotaFile.parse(textOf(quotas))).isEqualTo(quotas);
    List<?> loaded = loadedByTheLibrary(text);
    for (int i = 0; i < loaded.size(); i++) {
      assertThat(quotas).hasSameSizeAs(loaded);
      if (loaded.get(i) instanceof Map<?, ?> quota && !text.contains("<<") && quota.get("prefix") instanceof String s) {
        assertThat(new String(quotas.get(i).prefix().array(), StandardCharsets.UTF_8)).isEqualTo(s);
      }
    }
  }

  /// Empty if the library's own tree, which knows fewer tags, refuses the text.
  private static List<?> loadedByTheLibrary(String text) {
    try {
      Object document = new Load(LoadSettings.builder().setBufferSize(text.length() + 1).build()).loadFromString(text);
      return document instanceof Map<?, ?> top && top.get("quotas") instanceof List<?> list ? list : List.of();
    } catch (YamlEngineException refused) {
      return List.of();
    }
  }

  private static String textOf(List<Quota> quotas) {
    return quotas.stream().map(QuotaFileTarget::textOf).collect(Collectors.joining(",\n", "{\"quotas\": [", "]}"));
  }

  private static String textOf(Quota quota) {
    return "{prefix-hex: '" + HexFormat.of().formatHex(quota.prefix().array()) + "'"
        + (quota.bytesMax() < 0 ? "" : ", bytes: " + quota.bytesMax() + "B")
        + (quota.keysMax() < 0 ? "" : ", keys: " + quota.keysMax())
        + ", history: " + quota.countsHistory() + ", warn-only: " + quota.isWarnOnly() + "}";
  }
}
