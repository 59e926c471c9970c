package dev.kvorum.server.gateway;

import com.google.gson.JsonParser;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.MalformedInputException;
import java.nio.charset.StandardCharsets;

/// Reads a text that is known to be JSON ([JsonGrammar]) token by token, and knows where each stands.
final class JsonTokens {
  private static final byte[] NOTHING = {};

  private byte[] json = NOTHING;
  private int limit;
  private int start;
  private int end;
  /// Of the byte at [#start], counted from the first token. The line is 0 before that token.
  private long line;
  private long column = 1;

  enum Kind {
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
  void continueWith(byte[] part, int from, int to) {
    json = part;
    start = from;
    end = from;
    limit = to;
  }

  void release() {
    continueWith(NOTHING, 0, 0);
  }

  /// Leaves the current token, and tells whether this part has another one.
  boolean hasNext() {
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
  Kind next() {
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
  String raw() {
    return new String(json, start, end - start, StandardCharsets.UTF_8);
  }

  /// The value of a string token.
  ///
  /// @throws CharacterCodingException when it is not UTF-8, or has an unpaired surrogate
  String text() throws CharacterCodingException {
    ByteBuffer quoted = ByteBuffer.wrap(json, start, end - start);
    String text = StandardCharsets.UTF_8.newDecoder().decode(quoted).toString();
    if (text.indexOf('\\') < 0) {
      return text.substring(1, text.length() - 1);
    }
    String meant = JsonParser.parseString(text).getAsString();
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(meant)) {
      throw new MalformedInputException(text.length());
    }
    return meant;
  }

  /// Where the token stands, for people: counted from the first one.
  String position() {
    return "(line " + line + ":" + column + ")";
  }
}
