package dev.kvorum.env;

import java.text.ParseException;

/// Durations as operators of etcd write and read them: Go's `time.Duration`, such as `300ms` or `1h0m0s`.
///
/// A duration is a number of nanoseconds in a `long`, and so is all of the arithmetic: each start reads dozens, and
/// `BigDecimal` takes some 20 ms of processor time before its first use.
public final class GoDuration {
  private static final long MICRO = 1_000L;
  private static final long MILLI = 1_000_000L;
  private static final long SECOND = 1_000_000_000L;
  private static final long MINUTE = 60 * SECOND;
  private static final long HOUR = 60 * MINUTE;

  /// Far more than any duration has.
  private static final int LENGTH_MAX = 1_000;

  private GoDuration() {}

  /// Reads numbers with units, such as `-1.5h` or `1m30s`; `0` needs no unit.
  ///
  /// @return nanoseconds
  /// @throws ParseException with Go's text, such as `time: missing unit in duration "5"`
  public static long parse(String text) throws ParseException {
    boolean negative = text.startsWith("-");
    String rest = negative || text.startsWith("+") ? text.substring(1) : text;
    if (rest.equals("0")) {
      return 0;
    }
    if (rest.isEmpty() || rest.length() > LENGTH_MAX) {
      throw invalid(text);
    }
    long nanos = 0;
    int at = 0;
    while (at < rest.length()) {
      int numberEnd = endOfNumber(rest, at);
      String number = rest.substring(at, numberEnd);
      if (number.isEmpty() || number.equals(".") || number.indexOf('.') != number.lastIndexOf('.')) {
        throw invalid(text);
      }
      int unitEnd = endOfUnit(rest, numberEnd);
      String unit = rest.substring(numberEnd, unitEnd);
      if (unit.isEmpty()) {
        throw new ParseException("time: missing unit in duration " + GoQuote.of(text), 0);
      }
      long scale = scaleOf(unit);
      if (scale == 0) {
        throw new ParseException(
            "time: unknown unit " + GoQuote.of(unit) + " in duration " + GoQuote.of(text), 0);
      }
      try {
        nanos = Math.addExact(nanos, times(number, scale));
      } catch (ArithmeticException | NumberFormatException tooLong) {
        throw invalid(text);
      }
      at = unitEnd;
    }
    return negative ? -nanos : nanos;
  }

  /// `number` with or without a point times `scale`, rounded down.
  private static long times(String number, long scale) {
    int point = number.indexOf('.');
    int wholeEnd = point < 0 ? number.length() : point;
    long fraction = 0;
    // from the last digit on: rounding down at each gives the same as rounding down once
    for (int i = number.length() - 1; i > wholeEnd; i--) {
      fraction = ((number.charAt(i) - '0') * scale + fraction) / 10;
    }
    long whole = wholeEnd == 0 ? 0 : Long.parseLong(number, 0, wholeEnd, 10);
    return Math.addExact(Math.multiplyExact(whole, scale), fraction);
  }

  /// Writes the shortest form Go would: `1h0m0s`, `1.5s`, `83.4µs`, `0s`.
  public static String format(long nanos) {
    if (nanos == 0) {
      return "0s";
    }
    StringBuilder text = new StringBuilder(24);
    if (nanos < 0) {
      text.append('-');
    }
    // for Long.MIN_VALUE, the result is right as an unsigned number
    long size = Math.abs(nanos);
    if (size > 0 && size < MICRO) {
      return text.append(size).append("ns").toString();
    }
    if (size > 0 && size < MILLI) {
      return decimal(text, size, MICRO).append("µs").toString();
    }
    if (size > 0 && size < SECOND) {
      return decimal(text, size, MILLI).append("ms").toString();
    }
    long minutes = Long.divideUnsigned(size, MINUTE);
    if (minutes >= 60) {
      text.append(minutes / 60).append('h');
    }
    if (minutes > 0) {
      text.append(minutes % 60).append('m');
    }
    return decimal(text, Long.remainderUnsigned(size, MINUTE), SECOND).append('s').toString();
  }

  /// `size` in units of `unit`, a power of ten, with as many decimals as it takes.
  private static StringBuilder decimal(StringBuilder to, long size, long unit) {
    to.append(size / unit);
    long rest = size % unit;
    if (rest > 0) {
      to.append('.');
    }
    for (long digit = unit / 10; rest > 0; digit /= 10) {
      to.append(rest / digit);
      rest %= digit;
    }
    return to;
  }

  private static int endOfNumber(String text, int from) {
    int at = from;
    while (at < text.length() && (text.charAt(at) == '.' || (text.charAt(at) >= '0' && text.charAt(at) <= '9'))) {
      at++;
    }
    return at;
  }

  private static int endOfUnit(String text, int from) {
    int at = from;
    while (at < text.length() && text.charAt(at) != '.' && (text.charAt(at) < '0' || text.charAt(at) > '9')) {
      at++;
    }
    return at;
  }

  /// @return nanoseconds in one unit, or 0 when there is no such unit
  private static long scaleOf(String unit) {
    return switch (unit) {
      case "ns" -> 1;
      case "us", "µs", "μs" -> MICRO;
      case "ms" -> MILLI;
      case "s" -> SECOND;
      case "m" -> MINUTE;
      case "h" -> HOUR;
      default -> 0;
    };
  }

  private static ParseException invalid(String text) {
    return new ParseException("time: invalid duration " + GoQuote.of(text), 0);
  }
}
