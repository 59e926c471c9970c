package dev.kvorum.ctl;

import dev.kvorum.cli.GoText;
import dev.kvorum.env.NativeText;
import java.util.Arrays;
import java.util.HexFormat;

/// Keys and names as text that cannot control a terminal.
final class InspectionText {
  private static final int KEY_BYTES_MAX = 200;

  private InspectionText() {}

  /// Quotes the text if it has a space, a quote, a backslash, invalid UTF-8 or a character that is not printable.
  static String safe(String text) {
    String quoted = GoText.quote(text);
    return quoted.length() == text.length() + 2 && text.indexOf(' ') < 0 ? text : quoted;
  }

  /// For a sentence: replaces each control character.
  static String printable(String text) {
    return text.replaceAll("[\\p{Cc}\\p{Cf}]", "?");
  }

  static String key(byte[] key, Display display) {
    byte[] shown = Arrays.copyOf(key, Math.min(key.length, KEY_BYTES_MAX));
    String text = display.isHex() ? HexFormat.of().withPrefix("\\x").formatHex(shown) : safe(NativeText.decode(shown));
    return shown.length < key.length ? text + " ..." : text;
  }
}
