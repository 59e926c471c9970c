package dev.kvorum.ctl;

import dev.kvorum.cli.Output;
import dev.kvorum.client.Bytes;
import java.util.Base64;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Writes the JSON document that [ImportFile] reads. `docs/operating/export.md` describes the format.
///
/// Only [#finish] closes the document, so the output of a failed export is not valid JSON.
final class ExportFormat {
  /// A shell or an editor that recodes the file, as PowerShell does with a program's output, changes this text too.
  static final String ENCODING_CHECK = "é✓";
  /// Begins a key that is not text.
  static final String BASE64_KEY = "base64:";

  private static final char REPLACEMENT = '\uFFFD';
  private static final String HEAD = "{\n  \"encoding-check\": \"" + ENCODING_CHECK + "\",\n  \"keys\": {";

  private final Output out;
  private long size;

  ExportFormat(Output out) {
    this.out = out;
  }

  long size() {
    return size;
  }

  void add(Bytes key, Bytes value) {
    out.text(size++ == 0 ? HEAD : ",").text("\n    ").text(key(key)).text(": ");
    String text = textOrNull(value);
    if (text == null) {
      out.text("{\"base64\": \"").text(base64(value)).text("\"}");
    } else if (text.indexOf('\n') < 0) {
      out.text(quote(text));
    } else {
      out.text("[\n      ");
      int start = 0;
      for (int end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', start)) {
        out.text(quote(text.substring(start, end))).text(",\n      ");
        start = end + 1;
      }
      out.text(quote(text.substring(start))).text("\n    ]");
    }
  }

  void finish() {
    out.text(size == 0 ? HEAD : "").text("\n  }\n}\n").flush();
  }

  /// The key as the file has it, in quotes.
  static String key(Bytes key) {
    String text = textOrNull(key);
    return quote(text == null || text.startsWith(BASE64_KEY) ? BASE64_KEY + base64(key) : text);
  }

  /// @return null unless the bytes are UTF-8 without a zero
  static @Nullable String textOrNull(Bytes bytes) {
    String text = bytes.text();
    return text.indexOf(0) < 0 && (text.indexOf(REPLACEMENT) < 0 || Bytes.of(text).equals(bytes)) ? text : null;
  }

  private static String base64(Bytes bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  /// A JSON string in which a reviewer can see every character.
  static String quote(String text) {
    StringBuilder json = new StringBuilder(text.length() + 2).append('"');
    for (int i = 0; i < text.length(); ) {
      int c = text.codePointAt(i);
      i += Character.charCount(c);
      int shortEscape = "\"\\\n\r\t".indexOf(c);
      if (shortEscape >= 0) {
        json.append('\\').append("\"\\nrt".charAt(shortEscape));
      } else if (isVisible(c)) {
        json.appendCodePoint(c);
      } else {
        for (char unit : Character.toChars(c)) {
          json.append("\\u").append(HexFormat.of().toHexDigits(unit));
        }
      }
    }
    return json.append('"').toString();
  }

  private static boolean isVisible(int c) {
    return switch (Character.getType(c)) {
      case Character.UNASSIGNED, Character.CONTROL, Character.FORMAT, Character.PRIVATE_USE, Character.SURROGATE,
          Character.SPACE_SEPARATOR, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> c == ' ';
      default -> c != REPLACEMENT; // an import takes a raw one for damage
    };
  }
}
