package dev.kvorum.cli;

import dev.kvorum.env.GoQuote;
import dev.kvorum.env.NativeText;
import java.io.ByteArrayOutputStream;

/// Numbers, truth values and quoted text as Go's `strconv` reads and writes them, with its complaints.
///
/// Text is [NativeText]: a byte that is no UTF-8 is quoted as `\xff`, as Go does.
public final class GoText {
  private static final String INVALID = ": invalid syntax";

  private GoText() {}

  /// Reads a signed number of 64 bits.
  ///
  /// @param base 2 to 16; or 0, which minds the prefixes `0x`, `0o`, `0b` and `0`, and lets `_` stand between digits
  public static long number(String text, int base) throws BadValueException {
    String prefix = "strconv.ParseInt: parsing ";
    boolean negative = text.startsWith("-");
    long size = digits(text, negative || text.startsWith("+") ? 1 : 0, base, prefix);
    if (size < 0 && !(negative && size == Long.MIN_VALUE)) {
      throw new BadValueException(prefix + quote(text) + ": value out of range");
    }
    return negative ? -size : size;
  }

  /// The same, unsigned: @return it by its bits
  public static long unsigned(String text, int base) throws BadValueException {
    return digits(text, 0, base, "strconv.ParseUint: parsing ");
  }

  private static long digits(String text, int from, int givenBase, String prefix) throws BadValueException {
    int prefixLength = givenBase == 0 ? prefixLength(text, from) : 0;
    int base = givenBase != 0 ? givenBase : prefixLength == 0 ? 10 : baseOf(text.charAt(from + 1));
    int at = from + prefixLength;
    boolean afterDigit = prefixLength > 0;
    long value = 0;
    if (at == text.length()) {
      throw new BadValueException(prefix + quote(text) + INVALID);
    }
    for (; at < text.length(); at++) {
      char c = text.charAt(at);
      if (c == '_' && givenBase == 0 && afterDigit && at + 1 < text.length()) {
        afterDigit = false;
        continue;
      }
      int digit = c > 0x7f ? -1 : Character.digit(c, base);
      if (digit < 0) {
        throw new BadValueException(prefix + quote(text) + INVALID);
      }
      if (Long.compareUnsigned(value, Long.divideUnsigned(-1L - digit, base)) > 0) {
        throw new BadValueException(prefix + quote(text) + ": value out of range");
      }
      value = value * base + digit;
      afterDigit = true;
    }
    return value;
  }

  private static int prefixLength(String text, int from) {
    if (from + 1 >= text.length() || text.charAt(from) != '0') {
      return 0;
    }
    return "xXbBoO".indexOf(text.charAt(from + 1)) >= 0 ? 2 : 1;
  }

  private static int baseOf(char letter) {
    return switch (letter) {
      case 'x', 'X' -> 16;
      case 'b', 'B' -> 2;
      default -> 8;
    };
  }

  public static boolean truth(String text) throws BadValueException {
    return switch (text) {
      case "1", "t", "T", "true", "TRUE", "True" -> true;
      case "0", "f", "F", "false", "FALSE", "False" -> false;
      default -> throw new BadValueException("strconv.ParseBool: parsing " + quote(text) + INVALID);
    };
  }

  /// The same as [GoQuote#of]; [#unquote] reads it again.
  public static String quote(String text) {
    return GoQuote.of(text);
  }

  /// What stands between the quotes of a text as Go's sources write it.
  ///
  /// @param text with its quotes: double ones, or backquotes, which know no escapes
  public static String unquote(String text) throws BadValueException {
    int end = text.length() - 1;
    if (end < 1 || text.charAt(0) != text.charAt(end)) {
      throw new BadValueException("invalid syntax");
    }
    if (text.charAt(0) == '`') {
      return text.substring(1, end);
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(end);
    int at = 1;
    while (at < end) {
      int next = text.indexOf('\\', at);
      int plain = next < 0 || next > end ? end : next;
      bytes.writeBytes(NativeText.encode(text.substring(at, plain)));
      at = plain == end ? end : unescape(text, plain + 1, end, bytes);
    }
    return NativeText.decode(bytes.toByteArray());
  }

  /// @param at behind the backslash; @return behind the escape
  private static int unescape(String text, int at, int end, ByteArrayOutputStream to) throws BadValueException {
    char c = at < end ? text.charAt(at) : 0;
    int single = "abfnrtv\\\"".indexOf(c);
    if (single >= 0) {
      to.write("\7\b\f\n\r\t\13\\\"".charAt(single));
      return at + 1;
    }
    int from = at + 1;
    int digits = 0;
    int base = 16;
    switch (c) {
      case 'x' -> digits = 2;
      case 'u' -> digits = 4;
      case 'U' -> digits = 8;
      default -> {
        base = 8;
        digits = 3;
        from = at;
      }
    }
    long value = 0;
    for (int i = from; i < from + digits; i++) {
      int digit = i < end ? Character.digit(text.charAt(i), base) : -1;
      if (digit < 0) {
        throw new BadValueException("invalid syntax");
      }
      value = value * base + digit;
    }
    if (digits < 4 && value < 0x100) {
      to.write((int) value);
    } else if (digits >= 4 && value <= Character.MAX_CODE_POINT && !(value >= 0xd800 && value < 0xe000)) {
      to.writeBytes(NativeText.encode(Character.toString((int) value)));
    } else {
      throw new BadValueException("invalid syntax");
    }
    return from + digits;
  }
}
