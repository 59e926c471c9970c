package dev.kvorum.api;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.MalformedInputException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// Reads a text that is known to be JSON ([JsonGrammar]) token by token, and knows where each stands.
public final class JsonTokens {
  private static final byte[] NOTHING = {};

  private byte[] json = NOTHING;
  private int limit;
  private int start;
  private int end;
  /// Of the byte at [#start], counted from the first token. The line is 0 before that token.
  private long line;
  private long column = 1;

  public enum Kind {
    OBJECT,
    OBJECT_END,
    ARRAY,
    ARRAY_END,
    TEXT,
    NUMBER,
    BOOL,
    NULL
  }

  /// Goes on with the next part of the text, which consists of whole tokens.
  public void continueWith(byte[] part, int from, int to) {
    json = part;
    start = from;
    end = from;
    limit = to;
  }

  public void release() {
    continueWith(NOTHING, 0, 0);
  }

  /// Leaves the current token, and tells whether this part has another one.
  public boolean hasNext() {
    for (; start < end || start < limit && isBetween(json[start]); start++) {
      if (line > 0 && json[start] == '\n') {
        line++;
        column = 1;
      } else if (line > 0 && (json[start] & 0xc0) != 0x80) { // not in the middle of a character
        column++;
      }
    }
    end = start;
    return start < limit;
  }

  /// Reads the token that [#hasNext] has found.
  public Kind next() {
    line = Math.max(line, 1);
    return switch (json[end++]) {
      case '{' -> Kind.OBJECT;
      case '}' -> Kind.OBJECT_END;
      case '[' -> Kind.ARRAY;
      case ']' -> Kind.ARRAY_END;
      case '"' -> {
        while (json[end] != '"') {
          end += json[end] == '\\' ? 2 : 1;
        }
        end++;
        yield Kind.TEXT;
      }
      case 't', 'f' -> word(Kind.BOOL);
      case 'n' -> word(Kind.NULL);
      default -> {
        while (end < limit && "0123456789+-.eE".indexOf(json[end]) >= 0) {
          end++;
        }
        yield Kind.NUMBER;
      }
    };
  }

  private Kind word(Kind kind) {
    while (end < limit && !isBetween(json[end]) && json[end] != '}' && json[end] != ']') {
      end++;
    }
    return kind;
  }

  private static boolean isBetween(byte b) {
    return b == ' ' || b == '\n' || b == '\r' || b == '\t' || b == ',' || b == ':';
  }

  /// The token as it was written.
  public String raw() {
    return rawFrom(start);
  }

  /// Where the token begins in this part.
  int start() {
    return start;
  }

  /// The text from `from` to the end of the token.
  String rawFrom(int from) {
    return new String(json, from, end - from, StandardCharsets.UTF_8);
  }

  /// The value of a string token.
  ///
  /// @throws CharacterCodingException when it is not UTF-8, or has an unpaired surrogate
  public String text() throws CharacterCodingException {
    ByteBuffer quoted = ByteBuffer.wrap(json, start, end - start);
    String text = StandardCharsets.UTF_8.newDecoder().decode(quoted).toString();
    String meant = unescape(text);
    if (text.indexOf('\\') >= 0 && !StandardCharsets.UTF_8.newEncoder().canEncode(meant)) {
      throw new MalformedInputException(text.length());
    }
    return meant;
  }

  /// The value of the string token `quoted`. It may have an unpaired surrogate.
  static String unescape(String quoted) {
    int closing = quoted.length() - 1;
    int escape = quoted.indexOf('\\');
    if (escape < 0) {
      return quoted.substring(1, closing);
    }
    StringBuilder value = new StringBuilder(closing);
    int from = 1;
    for (; escape >= 0; escape = quoted.indexOf('\\', from)) {
      char letter = quoted.charAt(escape + 1);
      value.append(quoted, from, escape);
      from = escape + (letter == 'u' ? 6 : 2);
      value.append(
          switch (letter) {
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'u' -> (char) HexFormat.fromHexDigits(quoted, escape + 2, from);
            default -> letter;
          });
    }
    return value.append(quoted, from, closing).toString();
  }

  /// Where the token stands, for people: counted from the first one.
  public String position() {
    return "(line " + line + ":" + column + ")";
  }
}
