package dev.kvorum.env;

import java.math.BigDecimal;
import java.text.ParseException;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.IntUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads a point in time: RFC 3339, also with spaces, without seconds or with a named zone; the output of `date -u`
/// and of `date -R`; and `@` with Unix seconds.
///
/// The zone is required by default, because the machines of one cluster can have different local zones.
public final class TimeText {
  private static final Pattern NUMERIC =
      Pattern.compile("(\\d{4})-?(\\d\\d)-?(\\d\\d)(?:[Tt_]| +)(\\d\\d?):?(\\d\\d)(?::?(\\d\\d)(?:[.,](\\d+))?)?(.*)");
  private static final Pattern DATE_COMMAND =
      Pattern.compile("\\w{3} (\\w{3}) +(\\d\\d?) (\\d\\d:\\d\\d:\\d\\d)( [AP]M)? (\\S+) (\\d{4})");

  private TimeText() {}

  /// @return milliseconds since 1970
  /// @throws ParseException with the cause
  public static long parse(String typed) throws ParseException {
    return parse(typed, null);
  }

  /// @param defaultZone for a date and time without a zone; null to refuse them
  public static long parse(String typed, @Nullable ZoneId defaultZone) throws ParseException {
    String text = TypedText.trim(typed);
    if (text.matches("@\\d{1,11}(\\.\\d+)?")) {
      return new BigDecimal(text.substring(1)).movePointRight(3).longValue();
    }
    if (text.matches("@?\\d+")) {
      throw new ParseException("for a Unix time, write @ and the seconds", 0);
    }
    try {
      Matcher numeric = NUMERIC.matcher(text);
      if (numeric.matches()) {
        String zone = numeric.group(8).strip();
        return inZone(localTime(numeric), zone.isEmpty() && defaultZone != null ? defaultZone : zoneOf(zone));
      }
      Matcher date = DATE_COMMAND.matcher(text);
      if (date.matches()) {
        String pattern = date.group(4) == null ? "uuuu MMM d HH:mm:ss" : "uuuu MMM d hh:mm:ss a";
        String zone = date.group(5);
        DateTimeFormatter format =
            DateTimeFormatter.ofPattern(pattern, Locale.US).withResolverStyle(ResolverStyle.STRICT);
        return inZone(LocalDateTime.parse(date.replaceFirst("$6 $1 $2 $3$4"), format), zoneOf(zone));
      }
      if (text.matches("\\w{3}, .*")) {
        DateTimeFormatter format = DateTimeFormatter.RFC_1123_DATE_TIME.withResolverStyle(ResolverStyle.STRICT);
        return OffsetDateTime.parse(text, format).toInstant().toEpochMilli();
      }
    } catch (DateTimeException e) {
      throw new ParseException("there is no such date or time", 0);
    }
    throw new ParseException(
        text.matches("\\d{4}-\\d\\d-\\d\\d") ? "the time of day is missing" : "the format is unknown", 0);
  }

  private static LocalDateTime localTime(Matcher parts) {
    IntUnaryOperator number = group -> Integer.parseInt(Objects.toString(parts.group(group), "0"));
    int nanos = Integer.parseInt((Objects.toString(parts.group(7), "") + "000000000").substring(0, 9));
    return LocalDateTime.of(
        number.applyAsInt(1), number.applyAsInt(2), number.applyAsInt(3), number.applyAsInt(4), number.applyAsInt(5),
        number.applyAsInt(6), nanos);
  }

  private static long inZone(LocalDateTime time, ZoneId zone) throws ParseException {
    List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
    if (offsets.size() != 1) {
      throw new ParseException(
          "the clocks of " + zone + (offsets.isEmpty() ? " skip that time" : " show that time twice"), 0);
    }
    return time.toInstant(offsets.getFirst()).toEpochMilli();
  }

  /// Go and Java write the name of the zone after the offset, which decides.
  private static ZoneId zoneOf(String text) throws ParseException {
    if (text.isEmpty()) {
      throw new ParseException("the zone is missing", 0);
    }
    if (text.matches("(?i)Z|UTC|GMT")) {
      return ZoneOffset.UTC;
    }
    Matcher offset = Pattern.compile("(?:UTC|GMT)?([-+][\\d:]+)( [A-Z]+| ?\\[.*])?").matcher(text);
    try {
      if (offset.matches()) {
        return ZoneOffset.of(offset.group(1));
      }
      if (text.contains("/")) { // an abbreviation such as CST can mean several zones
        return ZoneId.of(text);
      }
    } catch (DateTimeException unknown) {
      // refused below
    }
    throw new ParseException(
        "the zone " + GoQuote.of(text) + " is not UTC, an offset such as +01:00 or a name such as Europe/Berlin", 0);
  }
}
