package dev.kvorum.recipes;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.rpc.SettingText;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses values as people type them. Each method throws a `RuntimeException` for an invalid value.
final class ValueSyntax {
  private static final Pattern DURATION_PART =
      Pattern.compile("\\G(\\d{1,19}(?:\\.\\d{1,9})?) ?(ns|[uµ]s|ms|[smhd]) ?");

  private ValueSyntax() {}

  static String text(Bytes value) {
    String text = value.text();
    if (!Bytes.of(text).equals(value)) {
      throw new IllegalArgumentException("expected text in UTF-8");
    }
    return trim(text);
  }

  /// Removes a byte order mark and final line breaks.
  static String trim(String text) {
    int end = text.length();
    while (end > 0 && (text.charAt(end - 1) == '\n' || text.charAt(end - 1) == '\r')) {
      end--;
    }
    return text.substring(text.startsWith("\uFEFF") ? 1 : 0, end);
  }

  static int parseInt(String text) {
    long number = parseLong(text);
    if (number != (int) number) {
      throw new NumberFormatException("expected an integer of at most 32 bits");
    }
    return (int) number;
  }

  static long parseLong(String text) {
    try {
      return Long.parseLong(text.strip());
    } catch (NumberFormatException e) {
      throw new NumberFormatException("expected an integer");
    }
  }

  static double parseDouble(String text) {
    double number = text.strip().matches("[-+.\\deE]+") ? Double.parseDouble(text) : Double.NaN;
    if (!Double.isFinite(number)) {
      throw new IllegalArgumentException("expected a finite decimal number");
    }
    return number;
  }

  static boolean parseBoolean(String text) {
    return switch (text.strip().toLowerCase(Locale.ROOT)) {
      case "true", "yes", "on", "1" -> true;
      case "false", "no", "off", "0" -> false;
      default -> throw new IllegalArgumentException("expected true or false");
    };
  }

  static Duration parseDuration(String text) {
    String trimmed = SettingText.trim(text);
    if (trimmed.matches("[\\d.]+ ?M")) {
      throw new IllegalArgumentException("expected m for minutes; M can also mean months");
    }
    String stripped = trimmed.toLowerCase(Locale.ROOT);
    if (stripped.startsWith("p")) {
      return Duration.parse(stripped);
    }
    Duration sum = Duration.ZERO;
    int end = 0;
    for (Matcher part = DURATION_PART.matcher(stripped); part.find(); end = part.end()) {
      BigDecimal nanos = new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unit(part.group(2)).toNanos(1)));
      sum = sum.plusNanos(nanos.toBigInteger().longValueExact());
    }
    if ((end == 0 || end < stripped.length()) && !stripped.equals("0")) {
      throw new IllegalArgumentException("expected a duration such as 250ms, 1h30m or PT5S");
    }
    return sum;
  }

  private static TimeUnit unit(String symbol) {
    return switch (symbol) {
      case "d" -> TimeUnit.DAYS;
      case "h" -> TimeUnit.HOURS;
      case "m" -> TimeUnit.MINUTES;
      case "s" -> TimeUnit.SECONDS;
      case "ms" -> TimeUnit.MILLISECONDS;
      case "ns" -> TimeUnit.NANOSECONDS;
      default -> TimeUnit.MICROSECONDS;
    };
  }
}
