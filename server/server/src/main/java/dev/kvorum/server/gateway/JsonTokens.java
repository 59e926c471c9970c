package dev.kvorum.server.gateway;

import com.google.gson.JsonParser;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.MalformedInputException;
import java.nio.charset.StandardCharsets;

/// Reads a text that is known to be JSON ([JsonGrammar]) token by token, and knows where each stands.
final class JsonTokens {
  private final byte[] json;
  private int start;
  private int end;

  enum Kind {
    OBJECT,
    OBJECT_END,
    ARRAY,
    ARRAY_END,
    TEXT,
    NUMBER,
    BOOL,
    NULL,
    END
  }

  JsonTokens(byte[] json) {
    this.json = json;
  }

  /// Moves to the next token.
  Kind next() {
    start = end;
    while (start < json.length && isBetween(json[start])) {
      start++;
    }
    end = start;
    if (start == json.length) {
      return Kind.END;
    }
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
        while (end < json.length && "0123456789+-.eE".indexOf(json[end]) >= 0) {
          end++;
        }
        yield Kind.NUMBER;
      }
    };
  }

  private Kind word(Kind kind) {
    while (end < json.length && !isBetween(json[end]) && json[end] != '}' && json[end] != ']') {
      end++;
    }
    return kind;
  }

  private static boolean isBetween(byte b) {
    return b == ' ' || b == '\n' || b == '\r' || b == '\t' || b == ',' || b == ':';
  }

  /// What comes next, without moving there.
  Kind peek() {
    int startNow = start;
    int endNow = end;
    Kind next = next();
    start = startNow;
    end = endNow;
    return next;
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
    int line = 1;
    int column = 1;
    int first = 0;
    while (first < start && isBetween(json[first])) {
      first++;
    }
    for (int i = first; i < start; i++) {
      if (json[i] == '\n') {
        line++;
        column = 1;
      } else if ((json[i] & 0xc0) != 0x80) { // not in the middle of a character
        column++;
      }
    }
    return "(line " + line + ":" + column + ")";
  }
}
