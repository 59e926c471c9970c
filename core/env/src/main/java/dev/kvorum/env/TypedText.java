package dev.kvorum.env;

/// The text of a setting, as it comes from a shell, an env file or an editor.
public final class TypedText {
  private TypedText() {}

  /// Removes white space, quotes and a byte order mark from both ends.
  public static String trim(String text) {
    int from = 0;
    int to = text.length();
    while (from < to && isPadding(text.charAt(from))) {
      from++;
    }
    while (from < to && isPadding(text.charAt(to - 1))) {
      to--;
    }
    return text.substring(from, to);
  }

  private static boolean isPadding(char c) {
    return Character.isWhitespace(c) || c == '"' || c == '\'' || c == '\uFEFF';
  }
}
