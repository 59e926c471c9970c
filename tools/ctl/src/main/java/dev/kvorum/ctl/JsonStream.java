package dev.kvorum.ctl;

import dev.kvorum.api.JsonReader;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.ToolException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/// Reads the tokens of a JSON document of any size, and counts its lines. [JsonReader] needs the whole text in memory.
///
/// The input is UTF-8, or UTF-16 with a byte order mark. A comma may follow the last element of an array or an object.
final class JsonStream {
  private static final int END = -1;
  private static final int DEPTH_MAX = 100;
  private static final int LITERAL_LENGTH_MAX = 100;
  private static final Pattern NULL = Pattern.compile("null");
  private static final Pattern INTEGER = Pattern.compile("-?[0-9]+");
  private static final Pattern TRUTH = Pattern.compile("true|false");
  private static final Pattern LITERAL =
      Pattern.compile("null|true|false|-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][-+]?[0-9]+)?");

  private final Reader in;
  private final char[] buffer = new char[1 << 13];
  private final long stringLengthMax;
  private int position;
  private int limit;
  private long line = 1;

  /// Reads one element of an array, or one member of an object.
  interface Element {
    void read() throws ToolException, IOException;
  }

  JsonStream(InputStream bytes, long stringLengthMax) throws IOException {
    PushbackInputStream whole = new PushbackInputStream(bytes);
    int first = whole.read();
    if (first != END) {
      whole.unread(first);
    }
    this.in = new InputStreamReader(whole, first >= 0xFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
    this.stringLengthMax = stringLengthMax;
    if (peekRaw() == '\uFEFF') {
      position++;
    }
  }

  static ToolException error(long line, String problem) {
    return new ToolException(ExitStatus.INVALID_INPUT, "line " + line + ": " + problem);
  }

  ToolException error(String problem) {
    return error(line, problem);
  }

  ToolException expected(String what) throws IOException {
    int c = peek();
    if (c == END) {
      return error("the file is incomplete: expected " + what);
    } else if (c == 0 || c == '\uFFFD') {
      return error("the file is neither UTF-8 nor UTF-16 with a byte order mark");
    }
    return error("expected " + what + ", but found " + ExportFormat.quote(Character.toString(c)));
  }

  /// The line of the next token.
  long line() throws IOException {
    peek();
    return line;
  }

  /// The first character of the next token.
  int peek() throws IOException {
    for (int c = peekRaw(); c == ' ' || c == '\n' || c == '\r' || c == '\t'; c = peekRaw()) {
      line += c == '\n' ? 1 : 0;
      position++;
    }
    return peekRaw();
  }

  private int peekRaw() throws IOException {
    if (position == limit) {
      position = 0;
      limit = in.read(buffer);
    }
    return limit == END ? END : buffer[position];
  }

  private void take(char c, String what) throws ToolException, IOException {
    if (peek() != c) {
      throw expected(what);
    }
    position++;
  }

  /// @param brackets `[]` or `{}`
  void each(String brackets, Element element) throws ToolException, IOException {
    char close = brackets.charAt(1);
    String separator = "a comma or " + close;
    take(brackets.charAt(0), brackets.substring(0, 1));
    while (peek() != close) {
      element.read();
      if (peek() != close) {
        take(',', separator);
      }
    }
    position++;
  }

  /// The name of a member, and its colon.
  String name() throws ToolException, IOException {
    String name = string();
    take(':', "a colon");
    return name;
  }

  String string() throws ToolException, IOException {
    take('"', "a string in double quotes");
    StringBuilder raw = new StringBuilder().append('"');
    boolean isEscaped = false;
    boolean hasEscapes = false;
    int digitsDue = 0;
    for (int c = peekRaw(); c != '"' || isEscaped; c = peekRaw()) {
      check(c, raw.length());
      if (digitsDue > 0 && !HexFormat.isHexDigit(c)) {
        throw error("\\u needs four hexadecimal digits; write \\\\ for a backslash");
      }
      digitsDue = isEscaped && c == 'u' ? 4 : Math.max(0, digitsDue - 1);
      isEscaped = c == '\\' && !isEscaped;
      hasEscapes |= isEscaped;
      raw.append(buffer[position++]);
    }
    position++;
    return hasEscapes ? unquote(raw.append('"').toString()) : raw.substring(1);
  }

  private void check(int c, int length) throws ToolException {
    if (c == END) {
      throw error("the file is incomplete: a string has no closing quote");
    } else if (c == '\n' || c == '\r') {
      throw error("a string has no closing quote; write a value of several lines as an array of strings");
    } else if (c < ' ') {
      throw error("write the control character in this string as " + ExportFormat.quote(Character.toString(c)));
    } else if (c == '\uFFFD') {
      throw error("a character is damaged, or the file is not UTF-8");
    } else if (length > stringLengthMax) {
      throw error("the string is too large for --max-request-bytes");
    }
  }

  private String unquote(String raw) throws ToolException {
    String text;
    try {
      text = JsonReader.unquote(raw);
    } catch (IOException e) {
      throw error("a string has an invalid escape; write \\\\ for a backslash");
    }
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
      throw error("a string has half of a surrogate pair");
    }
    return text;
  }

  /// @return whether the next value was `null`; any other stays unread
  boolean takeNull() throws ToolException, IOException {
    boolean isNull = peek() == 'n';
    if (isNull) {
      literal(NULL, "a JSON value");
    }
    return isNull;
  }

  boolean truth() throws ToolException, IOException {
    return literal(TRUTH, "true or false").equals("true");
  }

  /// The digits of an integer, which may be in quotes.
  String integer() throws ToolException, IOException {
    return peek() == '"' ? matching(string(), INTEGER, "a number") : literal(INTEGER, "a number");
  }

  /// Reads any value.
  void skip() throws ToolException, IOException {
    skip(0);
  }

  private void skip(int depth) throws ToolException, IOException {
    if (depth > DEPTH_MAX) {
      throw error("arrays and objects are nested too deeply");
    }
    switch (peek()) {
      case '"' -> string();
      case '[' -> each("[]", () -> skip(depth + 1));
      case '{' -> each("{}", () -> {
        name();
        skip(depth + 1);
      });
      default -> literal(LITERAL, "a JSON value");
    }
  }

  private String literal(Pattern pattern, String what) throws ToolException, IOException {
    StringBuilder word = new StringBuilder();
    for (int c = peek(); isInLiteral(c) && word.length() < LITERAL_LENGTH_MAX; c = peekRaw()) {
      word.append(buffer[position++]);
    }
    if (word.isEmpty()) {
      throw expected(what);
    }
    return matching(word.toString(), pattern, what);
  }

  private static boolean isInLiteral(int c) {
    return Character.isLetterOrDigit(c) || c == '-' || c == '+' || c == '.';
  }

  private String matching(String text, Pattern pattern, String what) throws ToolException {
    if (!pattern.matcher(text).matches()) {
      throw error("expected " + what);
    }
    return text;
  }

  void end() throws ToolException, IOException {
    if (peek() != END) {
      throw expected("the end of the file");
    }
  }
}
