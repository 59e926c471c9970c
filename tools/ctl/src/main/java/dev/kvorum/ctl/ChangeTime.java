package dev.kvorum.ctl;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/// When a change was written, in milliseconds since 1970. Both bounds are equal if the time is known precisely.
record ChangeTime(long earliestMillis, long latestMillis) {
  private static final DateTimeFormatter FORMAT =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT);

  boolean isPrecise() {
    return earliestMillis == latestMillis;
  }

  /// One word: a time, or two times joined by `..`.
  String text(ZoneId zone) {
    return text(earliestMillis, zone) + (isPrecise() ? "" : ".." + text(latestMillis, zone));
  }

  /// In the format of RFC 3339.
  static String text(long millis, ZoneId zone) {
    return FORMAT.format(Instant.ofEpochMilli(millis).atZone(zone));
  }
}
