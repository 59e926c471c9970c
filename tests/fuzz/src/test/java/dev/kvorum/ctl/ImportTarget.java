package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Bytes;
import dev.kvorum.fuzz.Target;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// The file of `etcdctl import`. An accepted file has the same keys after an export, and for Gson.
public final class ImportTarget implements Target {
  private static final int ENTRY_BYTES_MAX = 1000;
  private static final Gson GSON = new GsonBuilder().setStrictness(Strictness.STRICT).create();

  private static final String OF_CONSUL =
      """
      [{"key": "a/b", "flags": 7, "value": "AAE=", "namespace": "n"}, {"Key": "c", "value": null, "namespace": "n"},]
      """;
  private static final String OF_GET =
      """
      {"header": {"revision": 7, "a": [1.5]}, "kvs": [{"key": "YQ==", "lease": "3", "value": "AA\\nE="}], "count": 1}
      """;

  @Override
  public int inputBytesMax() {
    return 1 << 14;
  }

  @Override
  public List<byte[]> seeds() {
    Map<Bytes, Bytes> keys = new LinkedHashMap<>();
    keys.put(Bytes.of("/text"), Bytes.of("\"é\\\t\u200b😀"));
    keys.put(Bytes.of("/lines"), Bytes.of("a\n\nb\n"));
    keys.put(Bytes.of(new byte[] {-1, 0}), Bytes.of(new byte[] {0, -2}));
    byte[] export = export(keys);
    return List.of(
        export, new String(export, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_16),
        OF_CONSUL.getBytes(StandardCharsets.UTF_8), OF_GET.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void run(byte[] input) throws IOException, ToolException {
    Map<Bytes, Bytes> keys;
    try {
      keys = read(input);
    } catch (ToolException refused) {
      assertThat(refused.status()).isEqualTo(ExitStatus.INVALID_INPUT);
      assertThat(refused.text()).matches("line \\d+: \\P{Cc}+");
      throw new IOException(refused);
    }
    assertThat(read(export(keys))).isEqualTo(keys);
    boolean hasMark = input[0] == -1 || input[0] == -2;
    String text = new String(input, hasMark ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
    try {
      assertThat(keysOf(GSON.fromJson(text, JsonElement.class))).isEqualTo(keys);
    } catch (JsonParseException stricter) {
      assertThat(text).as("a last comma or a leading zero").containsPattern(",\\s*[]}]|:\\s*-?0\\d");
    }
  }

  private static Map<Bytes, Bytes> read(byte[] file) throws IOException, ToolException {
    Map<Bytes, Bytes> keys = new LinkedHashMap<>();
    try (ImportEntries entries = new ImportEntries(Path.of("unused for so few bytes"))) {
      new ImportFile(new ByteArrayInputStream(file), "", ENTRY_BYTES_MAX, entries)
          .read(true, new Output(OutputStream.nullOutputStream()));
      entries.forEach(entry -> assertThat(keys.put(entry.key(), entry.value())).as("a repeated key").isNull());
    }
    return keys;
  }

  private static byte[] export(Map<Bytes, Bytes> keys) {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    ExportFormat format = new ExportFormat(new Output(file));
    keys.forEach(format::add);
    format.finish();
    return file.toByteArray();
  }

  /// As `docs/operating/export.md` describes the formats.
  private static Map<Bytes, Bytes> keysOf(JsonElement document) {
    Map<Bytes, Bytes> keys = new LinkedHashMap<>();
    if (document instanceof JsonObject export && export.has("keys")) {
      for (Map.Entry<String, JsonElement> entry : export.getAsJsonObject("keys").entrySet()) {
        String key = entry.getKey();
        keys.put(key.startsWith("base64:") ? decode(key.substring(7)) : Bytes.of(key), valueOf(entry.getValue()));
      }
    } else if (document instanceof JsonObject get && get.get("kvs") instanceof JsonArray pairs) {
      pairs.forEach(pair -> keys.put(decode(text(pair, "key")), decode(text(pair, "value"))));
    } else if (document instanceof JsonArray entries) {
      entries.forEach(entry -> keys.put(Bytes.of(text(entry, "key")), decode(text(entry, "value"))));
    }
    return keys;
  }

  private static Bytes valueOf(JsonElement value) {
    if (value.isJsonObject()) {
      return decode(text(value, "base64"));
    }
    List<JsonElement> lines = value.isJsonArray() ? value.getAsJsonArray().asList() : List.of(value);
    return Bytes.of(lines.stream().map(JsonElement::getAsString).collect(Collectors.joining("\n")));
  }

  private static String text(JsonElement object, String name) {
    return object.getAsJsonObject().entrySet().stream()
        .filter(member -> member.getKey().toLowerCase(Locale.ROOT).equals(name) && !member.getValue().isJsonNull())
        .map(member -> member.getValue().getAsString())
        .collect(Collectors.joining());
  }

  private static Bytes decode(String base64) {
    return Bytes.of(Base64.getDecoder().decode(base64.replaceAll("[\r\n]", "")));
  }
}
