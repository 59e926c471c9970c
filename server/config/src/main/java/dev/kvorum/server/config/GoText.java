package dev.kvorum.server.config;

import java.math.BigInteger;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Numbers and truth values as the Go program's operators know them.
final class GoText {
  /// Quotes that people, editors and tools put around a value.
  private static final String QUOTES = "\"'`“”„‟‘’‚‛«»‹›";

  private static final int MESSAGE_MAX = 2_000;

  /// Far more than any type holds; reading a number takes the square of its length.
  static final int DIGITS_MAX = 1_000;

  private GoText() {}

  /// A message that a whole file found its way into, without its middle.
  static String shortened(String message) {
    return message.length() <= MESSAGE_MAX
        ? message
        : message.substring(0, MESSAGE_MAX / 2) + " ... (" + (message.length() - MESSAGE_MAX) + " characters) ... "
            + message.substring(message.length() - MESSAGE_MAX / 2);
  }

  /// True for what may stand around a value without being part of it: spaces of all kinds, and quotes.
  static boolean isWrapping(char c) {
    return c <= ' ' || c == '\u00a0' || QUOTES.indexOf(c) >= 0;
  }

  /// @throws ValueException `parse error` for anything but the twelve spellings
  static boolean parseBool(String text) throws ValueException {
    return switch (text) {
      case "1", "t", "T", "true", "TRUE", "True" -> true;
      case "0", "f", "F", "false", "FALSE", "False" -> false;
      default -> throw new ValueException("parse error");
    };
  }

  /// Reads a whole number with Go's prefixes (`0x`, `0b`, `0o`, a leading 0) and underscores between digits.
  ///
  /// @return null when it is no such number
  static @Nullable BigInteger parseInteger(String text, boolean signed) {
    String digits = text;
    boolean negative = false;
    if (signed && (digits.startsWith("-") || digits.startsWith("+"))) {
      negative = digits.startsWith("-");
      digits = digits.substring(1);
    }
    int radix = 10;
    boolean underscoreMayLead = false;
    String lower = digits.toLowerCase(Locale.ROOT);
    if (lower.startsWith("0x") || lower.startsWith("0b") || lower.startsWith("0o")) {
      radix = lower.charAt(1) == 'x' ? 16 : lower.charAt(1) == 'b' ? 2 : 8;
      digits = digits.substring(2);
      underscoreMayLead = true;
    } else if (digits.length() > 1 && digits.startsWith("0")) {
      radix = 8;
      digits = digits.substring(1);
      underscoreMayLead = true;
    }
    if (digits.endsWith("_") || digits.contains("__") || (digits.startsWith("_") && !underscoreMayLead)) {
      return null;
    }
    digits = digits.replace("_", "");
    if (digits.length() > DIGITS_MAX || digits.isEmpty() || digits.startsWith("-") || digits.startsWith("+")) {
      return null;
    }
    try {
      BigInteger value = new BigInteger(digits, radix);
      return negative ? value.negate() : value;
    } catch (NumberFormatException notANumber) {
      return null;
    }
  }
}
