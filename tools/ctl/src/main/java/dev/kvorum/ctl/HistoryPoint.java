package dev.kvorum.ctl;

import dev.kvorum.cli.BadValueException;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.DurationText;
import dev.kvorum.env.TimeText;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A place in the history, as the flags of `history`, `diff` and `revert` name it.
sealed interface HistoryPoint {
  record Revision(long number) implements HistoryPoint {}

  /// @param flag the name of the flag, for messages
  record Time(String flag, String text) implements HistoryPoint {
    private static final String TIME_OF_DAY = "\\d\\d?:\\d\\d(:\\d\\d([.,]\\d+)?)?";
    private static final String DATE = "\\d{4}-\\d\\d-\\d\\d";

    /// A time of day without a date is the last one that has passed.
    ///
    /// @param zone for a time that names none
    long millis(long nowMillis, ZoneId zone) throws ToolException {
      try {
        return parse(text.strip(), nowMillis, zone);
      } catch (ParseException e) {
        throw new ArgumentsException(
            "--" + flag + " must be " + (flag.equals("since") ? "" : "a revision, ")
                + "a time such as 14:30 or 2026-03-01T14:30, or an age such as 2h: " + e.getMessage());
      }
    }

    private static long parse(String text, long nowMillis, ZoneId zone) throws ParseException {
      if (text.matches(TIME_OF_DAY)) {
        LocalDate today = LocalDate.ofInstant(Instant.ofEpochMilli(nowMillis), zone);
        long millis = TimeText.parse(today + " " + text, zone);
        return millis <= nowMillis ? millis : TimeText.parse(today.minusDays(1) + " " + text, zone);
      }
      if (text.matches(DATE)) {
        return TimeText.parse(text + " 00:00", zone);
      }
      if (text.contains(":") || text.matches("@.*|\\d{8}T.*")) {
        return TimeText.parse(text, zone);
      }
      String age = text.toLowerCase(Locale.ROOT).replaceFirst("^-| ago$", "");
      return nowMillis - Duration.ofNanos(DurationText.parse(age)).toMillis();
    }
  }

  /// @return null if the flag is not given
  static @Nullable HistoryPoint of(Invocation call, String flag) throws ToolException {
    if (!call.flags().isGiven(flag)) {
      return null;
    }
    try {
      return new Revision(UndoCommands.requireRevision(flag, GoText.number(call.text(flag), 0)));
    } catch (BadValueException notANumber) {
      Time time = new Time(flag, call.text(flag));
      time.millis(System.currentTimeMillis(), ZoneId.systemDefault()); // refuses bad text before any request
      return time;
    }
  }

  /// The point of `flag` or of `--since`, which stands in for it with a time.
  static @Nullable HistoryPoint orSince(Invocation call, String flag) throws ToolException {
    HistoryPoint since = of(call, "since");
    if (since == null) {
      return of(call, flag);
    } else if (call.flags().isGiven(flag)) {
      throw new ArgumentsException("give only one of --since and --" + flag);
    } else if (since instanceof Revision) {
      throw new ArgumentsException("--since takes an age such as 2h, or a time; give a revision to --" + flag);
    }
    return since;
  }

  /// As [#orSince], for a command that needs one of the two flags.
  static HistoryPoint required(Invocation call, String flag) throws ToolException {
    HistoryPoint point = orSince(call, flag);
    if (point == null) {
      throw new ToolException(ExitStatus.ERROR, "required flag(s) \"" + flag + "\" not set; or give --since");
    }
    return point;
  }

  /// Whether both are revisions, and `first` is at least `distance` above `second`.
  static boolean isAbove(@Nullable HistoryPoint first, @Nullable HistoryPoint second, long distance) {
    return first instanceof Revision(long one) && second instanceof Revision(long other) && one - other >= distance;
  }
}
