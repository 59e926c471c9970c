package dev.kvorum.backup.format;

import java.util.Comparator;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The name of an object. It says enough to plan a restore from a listing, without the key.
///
/// @param sequence a segment's is one more than its predecessor's. A snapshot has that of the last segment before it
/// @param afterIndex a segment holds the entries after this index, up to `end`. Otherwise it is the index of `end`
/// @param id random, so that two writers never use the same name
/// @param previousId of the preceding segment, or 0
public record ObjectName(Kind kind, long sequence, long afterIndex, Position end, int id, int previousId)
    implements Comparable<ObjectName> {
  static final String LOG_DIRECTORY = "log/";
  public static final String SNAPSHOT_DIRECTORY = "snapshots/";

  private static final int SEGMENTS_PER_DIRECTORY = 1_000;
  private static final Pattern SYNTAX =
      Pattern.compile(
          "(\\d{12})-r(0|[1-9]\\d*)-t(0|-?[1-9]\\d*)-i(0|[1-9]\\d*)-(0|[1-9]\\d*)"
              + "-([0-9a-f]{16})-([0-9a-f]{8})-([0-9a-f]{8})\\.(log|gap|snapshot)");
  private static final Comparator<ObjectName> LOG_ORDER =
      Comparator.comparingLong(ObjectName::index)
          .thenComparingLong(ObjectName::sequence)
          .thenComparing(ObjectName::kind)
          .thenComparingInt(ObjectName::id);

  /// What an object holds.
  public enum Kind {
    /// A segment without entries, which need not continue its predecessor.
    GAP,
    LOG,
    SNAPSHOT
  }

  /// @return null if `text` is not the name of an object
  public static @Nullable ObjectName parse(String text) {
    Matcher parts = SYNTAX.matcher(text);
    if (!parts.matches()) {
      return null;
    }
    try {
      return new ObjectName(
          Kind.valueOf(parts.group(9).toUpperCase(Locale.ROOT)),
          Long.parseLong(parts.group(1)),
          Long.parseLong(parts.group(4)),
          new Position(
              Long.parseLong(parts.group(5)),
              HexFormat.fromHexDigitsToLong(parts.group(6)),
              Long.parseLong(parts.group(2)),
              Long.parseLong(parts.group(3))),
          HexFormat.fromHexDigits(parts.group(7)),
          HexFormat.fromHexDigits(parts.group(8)));
    } catch (NumberFormatException tooLarge) {
      return null;
    }
  }

  public long index() {
    return end.index();
  }

  public boolean hasEntries() {
    return index() > afterIndex;
  }

  /// Relative to the history.
  public String directory() {
    return kind == Kind.SNAPSHOT ? SNAPSHOT_DIRECTORY : logDirectory(sequence);
  }

  public static String logDirectory(long sequence) {
    return String.format(Locale.ROOT, "%s%09d/", LOG_DIRECTORY, sequence / SEGMENTS_PER_DIRECTORY);
  }

  /// In the order of the log, whatever the clocks have said.
  @Override
  public int compareTo(ObjectName other) {
    return LOG_ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT, "%012d-r%d-t%d-i%d-%d-%016x-%08x-%08x.%s", sequence, end.revision(), end.timeMillis(), afterIndex,
        index(), end.requestId(), id, previousId, kind.name().toLowerCase(Locale.ROOT));
  }
}
