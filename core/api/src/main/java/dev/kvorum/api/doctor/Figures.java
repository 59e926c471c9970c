package dev.kvorum.api.doctor;

import java.util.List;
import java.util.Locale;

/// Rounded figures for sentences.
final class Figures {
  private static final List<String> UNITS = List.of("B", "kB", "MB", "GB", "TB");

  private Figures() {}

  static String bytes(long bytes) {
    double value = (double) bytes;
    int unit = 0;
    for (; value >= 999.5 && unit < UNITS.size() - 1; unit++) {
      value /= 1_000;
    }
    return String.format(Locale.ROOT, value < 9.95 && unit > 0 ? "%.1f %s" : "%.0f %s", value, UNITS.get(unit));
  }

  static String time(long seconds) {
    if (seconds < 120) {
      return count(seconds, "second", "seconds");
    }
    if (seconds < 2 * 3_600) {
      return Math.round(seconds / 60.0) + " minutes";
    }
    return seconds < 2 * 86_400 ? Math.round(seconds / 3_600.0) + " hours" : Math.round(seconds / 86_400.0) + " days";
  }

  static String count(long count, String singular, String plural) {
    return String.format(Locale.ROOT, "%,d %s", count, count == 1 ? singular : plural);
  }
}
