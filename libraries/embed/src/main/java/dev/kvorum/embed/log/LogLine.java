package dev.kvorum.embed.log;

import dev.kvorum.env.log.JsonText;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;

/// The text of a log line: `[member] message key=value …`.
///
/// Values are JSON, as in the log of `bin/etcd`, but a string of one word has no quotes. Control characters are
/// escaped, so that a key or a user name from a client cannot start a new line.
final class LogLine {
  private static final Pattern QUOTED_WORD = Pattern.compile("\"[^\\s\"\\\\=]+\"");

  private LogLine() {}

  /// @param member null for work that belongs to no member
  static String format(@Nullable String member, String message, List<KeyValuePair> pairs) {
    StringBuilder line = new StringBuilder();
    if (member != null) {
      line.append('[').append(member).append("] ");
    }
    line.append(message);
    for (KeyValuePair pair : pairs) {
      line.append(' ').append(pair.key).append('=').append(textOf(pair.value));
    }
    return escape(line);
  }

  private static CharSequence textOf(@Nullable Object value) {
    StringBuilder json = new StringBuilder();
    JsonText.DENSE.value(json, value);
    return QUOTED_WORD.matcher(json).matches() ? json.substring(1, json.length() - 1) : json;
  }

  private static String escape(CharSequence text) {
    StringBuilder escaped = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '\n' -> escaped.append("\\n");
        case '\r' -> escaped.append("\\r");
        case '\t' -> escaped.append("\\t");
        default -> {
          if (isControl(c)) {
            escaped.append("\\u").append(HexFormat.of().toHexDigits(c));
          } else {
            escaped.append(c);
          }
        }
      }
    }
    return escaped.toString();
  }

  private static boolean isControl(char c) {
    int type = Character.getType(c);
    return type == Character.CONTROL || type == Character.LINE_SEPARATOR || type == Character.PARAGRAPH_SEPARATOR;
  }
}
