package dev.kvorum.env;

/// Text in quotes, as the operators of etcd know it from Go's `%q`.
///
/// Text is [NativeText]: a byte that is no UTF-8 is quoted as `\xff`, as Go does.
public final class GoQuote {
  private static final String HEX = "0123456789abcdef";

  private GoQuote() {}

  /// `text` in double quotes, with what cannot be printed escaped; `%q` of Go.
  public static String of(String text) {
    StringBuilder quoted = new StringBuilder(text.length() + 2).append('"');
    for (int i = 0; i < text.length(); i++) {
      int c = text.codePointAt(i);
      i += Character.charCount(c) - 1;
      appendQuoted(quoted, c);
    }
    return quoted.append('"').toString();
  }

  private static void appendQuoted(StringBuilder to, int c) {
    switch (c) {
      case '"' -> to.append("\\\"");
      case '\\' -> to.append("\\\\");
      case '\n' -> to.append("\\n");
      case '\r' -> to.append("\\r");
      case '\t' -> to.append("\\t");
      case 7 -> to.append("\\a");
      case 8 -> to.append("\\b");
      case 12 -> to.append("\\f");
      case 11 -> to.append("\\v");
      default -> {
        if (c < 0x20 || c == 0x7f || (c > 0xdc7f && c < 0xdd00)) {
          hex(to.append("\\x"), c, 2);
        } else if (c < 0x7f || isPrintable(c)) {
          to.appendCodePoint(c);
        } else if (c < 0x10000) {
          hex(to.append("\\u"), c, 4);
        } else {
          hex(to.append("\\U"), c, 8);
        }
      }
    }
  }

  private static void hex(StringBuilder to, int c, int digits) {
    for (int shift = 4 * (digits - 1); shift >= 0; shift -= 4) {
      to.append(HEX.charAt(c >>> shift & 0xf));
    }
  }

  /// Letters, marks, numbers, punctuation and symbols are; spaces but the plain one are not.
  private static boolean isPrintable(int c) {
    return switch (Character.getType(c)) {
      case Character.UNASSIGNED, Character.CONTROL, Character.FORMAT, Character.SURROGATE, Character.PRIVATE_USE,
          Character.SPACE_SEPARATOR, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> false;
      default -> true;
    };
  }
}
