package dev.kvorum.env;

import java.math.BigDecimal;
import java.text.ParseException;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the durations of the settings that etcd does not have. Besides [Go's syntax][GoDuration], it takes days and
/// weeks (`7d`, `1w`), words (`1 day 12 hours`) and ISO 8601 (`P7D`, `PT30M`).
public final class DurationText {
  private static final int LENGTH_MAX = 100;
  private static final String NUMBER = "(\\d+(?:\\.\\d+)?|\\.\\d+)";

  private DurationText() {}

  /// @return nanoseconds. A day has 24 hours
  /// @throws ParseException with the cause, which does not repeat the whole text
  public static long parse(String typed) throws ParseException {
    String text = TypedText.trim(typed);
    try {
      return GoDuration.parse(text); // each start reads the defaults, and that should load no pattern
    } catch (ParseException notOfGo) {
      if (text.matches("[-+]?[\\d.]+")) {
        throw new ParseException("the number has no unit", 0);
      }
      return sum(text.startsWith("P") || text.startsWith("p") ? fromIso(text) : text);
    }
  }

  /// Before the `T`, an `M` counts months.
  private static String fromIso(String text) {
    String[] parts = text.substring(1).toLowerCase(Locale.ROOT).split("t", 2);
    return parts[0].replace("m", "months") + (parts.length == 2 ? parts[1] : "");
  }

  private static long sum(String text) throws ParseException {
    String part = NUMBER + " *(\\p{L}+),? *";
    if (text.length() > LENGTH_MAX || !text.matches("(" + part + ")+")) {
      throw new ParseException("it is not a number with a unit", 0);
    }
    BigDecimal nanos = BigDecimal.ZERO;
    for (Matcher each = Pattern.compile(part).matcher(text); each.find(); ) {
      nanos = nanos.add(new BigDecimal(each.group(1)).multiply(BigDecimal.valueOf(nanosOf(each.group(2)))));
    }
    if (nanos.toBigInteger().bitLength() >= Long.SIZE) {
      throw new ParseException("it is longer than 292 years", 0);
    }
    return nanos.longValue();
  }

  private static long nanosOf(String unit) throws ParseException {
    if (unit.equals("M")) {
      throw new ParseException("M can mean minutes or months; write m for minutes", 0);
    }
    return switch (unit.toLowerCase(Locale.ROOT)) {
      case "ns" -> 1;
      case "us", "µs", "μs" -> TimeUnit.MICROSECONDS.toNanos(1);
      case "ms", "msec", "msecs", "millis", "millisecond", "milliseconds" -> TimeUnit.MILLISECONDS.toNanos(1);
      case "s", "sec", "secs", "second", "seconds" -> TimeUnit.SECONDS.toNanos(1);
      case "m", "min", "mins", "minute", "minutes" -> TimeUnit.MINUTES.toNanos(1);
      case "h", "hr", "hrs", "hour", "hours" -> TimeUnit.HOURS.toNanos(1);
      case "d", "day", "days" -> TimeUnit.DAYS.toNanos(1);
      case "w", "wk", "week", "weeks" -> TimeUnit.DAYS.toNanos(7);
      case "mo", "month", "months", "y", "yr", "year", "years" ->
          throw new ParseException("months and years have no fixed length; count the days", 0);
      default -> throw new ParseException("unknown unit " + GoQuote.of(unit), 0);
    };
  }
}
