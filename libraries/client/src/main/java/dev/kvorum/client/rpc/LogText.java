package dev.kvorum.client.rpc;

/// Text for log lines. It is public only for Kvorum's other jars.
public final class LogText {
  private static final int MESSAGE_CHARS_MAX = 1_000;

  private LogText() {}

  /// Makes a text from a server or from the configuration one line of bounded length, without the passwords of URLs.
  public static String printable(String text) {
    String redacted = text.replaceAll("://[^/]*@", "://");
    StringBuilder line = new StringBuilder();
    for (int i = 0; i < Math.min(redacted.length(), MESSAGE_CHARS_MAX); i++) {
      char next = redacted.charAt(i);
      switch (Character.getType(next)) {
        case Character.CONTROL, Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR ->
            line.append(String.format("\\u%04x", (int) next));
        default -> line.append(next);
      }
    }
    return redacted.length() > MESSAGE_CHARS_MAX ? line + "..." : line.toString();
  }
}
