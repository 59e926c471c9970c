package dev.kvorum.api;

import java.util.BitSet;

/// An incremental JSON scanner, which finds the end of the first value across any number of chunks.
///
/// A request stream of the gateway has no other delimiter. Invalid JSON is refused with an [EtcdException] that has the
/// message of Go's `encoding/json`. [JsonTokens] reads the text that has passed.
public final class JsonGrammar {
  /// As in Go.
  private static final int DEPTH_MAX = 10_000;

  /// The scanner's states, each with the error text for an unexpected byte.
  private enum Place {
    VALUE("looking for beginning of value"),
    FIRST_ELEMENT("looking for beginning of value"),
    FIRST_KEY("looking for beginning of object key string"),
    KEY("looking for beginning of object key string"),
    COLON("after object key"),
    AFTER_MEMBER("after object key:value pair"),
    AFTER_ELEMENT("after array element"),
    TEXT("in string literal"),
    ESCAPE("in string escape code"),
    HEX("in \\u hexadecimal character escape"),
    WORD("in literal"),
    MINUS("in numeric literal"),
    ZERO(""),
    DIGITS(""),
    POINT("after decimal point in numeric literal"),
    FRACTION(""),
    EXPONENT("in exponent of numeric literal"),
    SIGN("in exponent of numeric literal"),
    EXPONENT_DIGITS(""),
    END("after top-level value");

    private final String complaint;

    Place(String complaint) {
      this.complaint = complaint;
    }

    /// Whether blanks mean nothing there.
    boolean isBetweenTokens() {
      return ordinal() <= AFTER_ELEMENT.ordinal();
    }

    /// Whether a number may end there.
    boolean isWholeNumber() {
      return this == ZERO || this == DIGITS || this == FRACTION || this == EXPONENT_DIGITS;
    }
  }

  private Place place = Place.VALUE;
  private boolean begun;
  /// The objects and arrays that are open; set are the objects.
  private final BitSet objects = new BitSet();
  private int depth;
  private boolean inKey;
  private int hexLeft;
  private String word = "";
  private int wordAt;
  private int unfinishedTokenBytes;

  /// Requires that `json` is one value, with nothing but blanks around it.
  static void checkDocument(byte[] json) {
    JsonGrammar grammar = new JsonGrammar();
    for (byte next : json) {
      boolean mayBeBehind = grammar.place == Place.END || grammar.mayEnd();
      boolean hasEnded = grammar.place == Place.END || !grammar.process(next);
      if (mayBeBehind && hasEnded && !isBlank(next)) {
        throw grammar.unexpected(next & 0xff);
      }
    }
    if (grammar.place != Place.END && !grammar.mayEnd()) {
      throw EtcdException.of(GrpcCode.INVALID_ARGUMENT, "unexpected end of JSON input");
    }
  }

  /// Whether anything but blanks has come.
  public boolean hasBegun() {
    return begun;
  }

  /// Whether the text may end here. Only a number has no closing character.
  public boolean mayEnd() {
    return depth == 0 && place.isWholeNumber();
  }

  /// How many of the last bytes belong to a token that may go on.
  public int unfinishedTokenBytes() {
    return unfinishedTokenBytes;
  }

  /// Consumes the next byte.
  ///
  /// @return false at the value's last byte; for a number, at the byte after it
  public boolean process(byte next) {
    int c = next & 0xff;
    if (place.isBetweenTokens()) {
      if (isBlank(c)) {
        return true;
      }
      begun = true;
      token(c);
    } else if (place == Place.TEXT || place == Place.ESCAPE || place == Place.HEX) {
      text(c);
    } else if (place == Place.WORD) {
      word(c);
    } else {
      number(c);
    }
    unfinishedTokenBytes = place.isBetweenTokens() ? 0 : unfinishedTokenBytes + 1;
    return place != Place.END;
  }

  private void token(int c) {
    switch (place) {
      case FIRST_ELEMENT -> {
        if (c == ']') {
          close();
        } else {
          value(c);
        }
      }
      case FIRST_KEY, KEY -> {
        if (c == '}' && place == Place.FIRST_KEY) {
          close();
        } else if (c == '"') {
          inKey = true;
          place = Place.TEXT;
        } else {
          throw unexpected(c);
        }
      }
      case COLON -> {
        expect(c, ':');
        place = Place.VALUE;
      }
      case AFTER_MEMBER -> next(c, '}', Place.KEY);
      case AFTER_ELEMENT -> next(c, ']', Place.VALUE);
      default -> value(c);
    }
  }

  private void next(int c, char end, Place another) {
    if (c == end) {
      close();
    } else {
      expect(c, ',');
      place = another;
    }
  }

  private void expect(int c, char expected) {
    if (c != expected) {
      throw unexpected(c);
    }
  }

  private void value(int c) {
    switch (c) {
      case '{' -> open(true);
      case '[' -> open(false);
      case '"' -> place = Place.TEXT;
      case '-' -> place = Place.MINUS;
      case '0' -> place = Place.ZERO;
      case 't' -> begin("true");
      case 'f' -> begin("false");
      case 'n' -> begin("null");
      default -> {
        if (!isDigit(c)) {
          throw unexpected(c);
        }
        place = Place.DIGITS;
      }
    }
  }

  private void open(boolean object) {
    if (depth == DEPTH_MAX) {
      throw EtcdException.of(GrpcCode.INVALID_ARGUMENT, "exceeded max depth");
    }
    objects.set(depth++, object);
    place = object ? Place.FIRST_KEY : Place.FIRST_ELEMENT;
  }

  private void close() {
    depth--;
    ended();
  }

  private void ended() {
    place = depth == 0 ? Place.END : objects.get(depth - 1) ? Place.AFTER_MEMBER : Place.AFTER_ELEMENT;
  }

  private void text(int c) {
    switch (place) {
      case ESCAPE -> {
        if (c == 'u') {
          hexLeft = 4;
          place = Place.HEX;
        } else if ("\"\\/bfnrt".indexOf(c) >= 0) {
          place = Place.TEXT;
        } else {
          throw unexpected(c);
        }
      }
      case HEX -> {
        if (Character.digit(c, 16) < 0) {
          throw unexpected(c);
        }
        hexLeft--;
        place = hexLeft == 0 ? Place.TEXT : Place.HEX;
      }
      default -> {
        if (c == '"') {
          if (inKey) {
            inKey = false;
            place = Place.COLON;
          } else {
            ended();
          }
        } else if (c == '\\') {
          place = Place.ESCAPE;
        } else if (c < ' ') {
          throw unexpected(c);
        }
      }
    }
  }

  private void begin(String literal) {
    word = literal;
    wordAt = 1;
    place = Place.WORD;
  }

  private void word(int c) {
    if (c != word.charAt(wordAt)) {
      throw refusal(c, "in literal " + word + " (expecting " + quoted(word.charAt(wordAt)) + ")");
    }
    wordAt++;
    if (wordAt == word.length()) {
      ended();
    }
  }

  private void number(int c) {
    boolean digit = isDigit(c);
    if (digit && place != Place.ZERO) {
      place =
          switch (place) {
            case MINUS -> c == '0' ? Place.ZERO : Place.DIGITS;
            case POINT -> Place.FRACTION;
            case EXPONENT, SIGN -> Place.EXPONENT_DIGITS;
            default -> place;
          };
    } else if (place == Place.EXPONENT && (c == '+' || c == '-')) {
      place = Place.SIGN;
    } else if (!place.isWholeNumber()) {
      throw unexpected(c);
    } else if (c == '.' && (place == Place.ZERO || place == Place.DIGITS)) {
      place = Place.POINT;
    } else if ((c == 'e' || c == 'E') && place != Place.EXPONENT_DIGITS) {
      place = Place.EXPONENT;
    } else {
      ended();
      behindNumber(c);
    }
  }

  /// The byte that ends a number belongs to what comes next.
  private void behindNumber(int c) {
    if (place != Place.END && !isBlank(c)) {
      token(c);
    }
  }

  private static boolean isBlank(int c) {
    return c == ' ' || c == '\n' || c == '\r' || c == '\t';
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  private EtcdException unexpected(int c) {
    return refusal(c, place.complaint);
  }

  private static EtcdException refusal(int c, String where) {
    return EtcdException.of(GrpcCode.INVALID_ARGUMENT, "invalid character " + quoted(c) + " " + where);
  }

  /// As Go writes a character.
  private static String quoted(int c) {
    String text =
        switch (c) {
          case '\'' -> "\\'";
          case '\\' -> "\\\\";
          case '\n' -> "\\n";
          case '\r' -> "\\r";
          case '\t' -> "\\t";
          case '\b' -> "\\b";
          case '\f' -> "\\f";
          case 0x07 -> "\\a";
          case 0x0b -> "\\v";
          case 0xa0, 0xad -> "\\u%04x".formatted(c);
          default -> {
            if (c < ' ' || c == 0x7f) {
              yield "\\x%02x".formatted(c);
            }
            yield c > 0x7f && c < 0xa0 ? "\\u%04x".formatted(c) : String.valueOf((char) c);
          }
        };
    return "'" + text + "'";
  }
}
