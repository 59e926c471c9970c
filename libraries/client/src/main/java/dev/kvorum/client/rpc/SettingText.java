package dev.kvorum.client.rpc;

/// The text of a setting as it comes from an env file, a Compose file or a mounted secret. It is public only for
/// Kvorum's other jars.
public final class SettingText {
  private SettingText() {}

  /// Removes white space, quotes and a byte order mark from both ends. The quotes need not match, because a list in
  /// quotes may have been split at its commas already.
  public static String trim(String text) {
    int start = 0;
    int end = text.length();
    while (start < end && isPadding(text.charAt(start))) {
      start++;
    }
    while (start < end && isPadding(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(start, end);
  }

  private static boolean isPadding(char c) {
    return Character.isWhitespace(c) || c == '"' || c == '\'' || c == '\uFEFF';
  }
}
