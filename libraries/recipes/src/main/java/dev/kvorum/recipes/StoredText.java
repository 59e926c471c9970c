package dev.kvorum.recipes;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.rpc.LogText;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;

/// Text that a script has copied from a file to a key or a value. It is read as UTF-8, as UTF-16 after
/// a byte order mark, and otherwise as ISO 8859-1. Any text that is not UTF-8 causes a warning.
public final class StoredText {
  private StoredText() {}

  /// The key without its prefix.
  public static String name(String prefix, KeyValue entry, Consumer<String> warnings) {
    byte[] key = entry.key().toByteArray();
    return decode(Arrays.copyOfRange(key, Bytes.of(prefix).size(), key.length), entry, warnings);
  }

  public static String value(KeyValue entry, Consumer<String> warnings) {
    return decode(entry.value().toByteArray(), entry, warnings);
  }

  private static String decode(byte[] bytes, KeyValue entry, Consumer<String> warnings) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    if (Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)) {
      return text;
    }
    Charset charset = isUtf16(bytes) ? StandardCharsets.UTF_16 : StandardCharsets.ISO_8859_1;
    String key = LogText.printable(entry.key().text());
    warnings.accept("the text at \"" + key + "\" is not UTF-8, and is read as " + charset);
    return new String(bytes, charset);
  }

  private static boolean isUtf16(byte[] bytes) {
    String start = new String(bytes, 0, Math.min(2, bytes.length), StandardCharsets.ISO_8859_1);
    return bytes.length % 2 == 0 && (start.equals("\u00fe\u00ff") || start.equals("\u00ff\u00fe"));
  }
}
