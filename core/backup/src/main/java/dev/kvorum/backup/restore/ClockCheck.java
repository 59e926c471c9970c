package dev.kvorum.backup.restore;

import dev.kvorum.backup.format.DamagedObjectException;
import dev.kvorum.backup.format.LogRecord;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.format.Position;
import dev.kvorum.backup.format.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// Refuses a restore by time if the backup does not show which state that time had.
///
/// The times come from the wall clocks of the leaders. A jump backward shows as times that contradict the order of the
/// log. A jump forward shows as a period without any time, and cannot be told from a cluster that was down.
final class ClockCheck {
  /// For segments that do not say it: a minute and the default interval.
  private static final long DEFAULT_IDLE_MILLIS = 62_000;

  private ClockCheck() {}

  /// @param chain ends with the segment that holds `millis`
  static void run(Catalog catalog, Chain chain, long millis) throws IOException {
    List<Position> positions = new ArrayList<>();
    catalog.chains().forEach(each -> positions.add(each.start()));
    catalog.log().forEach(each -> positions.add(each.end()));
    long idleMillis = 0;
    if (!chain.segments().isEmpty()) {
      try {
        Segment segment = catalog.history().readSegment(chain.segments().getLast());
        addRequests(segment, positions);
        idleMillis = segment.header().getIdleMillis();
      } catch (DamagedObjectException e) {
        // the replay reports it, if it needs this segment
      }
    }
    requireCertain(positions, millis, 2 * (idleMillis == 0 ? DEFAULT_IDLE_MILLIS : idleMillis));
  }

  /// At the time of a request, the cluster had both the state before it and the state after it.
  private static void addRequests(Segment segment, List<Position> positions) throws IOException {
    long revision = segment.previous() instanceof ObjectName previous ? previous.end().revision() : LogRecord.UNKNOWN;
    for (ByteBuffer records = segment.records().duplicate(); records.hasRemaining(); ) {
      LogRecord record = LogRecord.next(records);
      if (record.isRequest()) {
        positions.add(new Position(record.index() - 1, 0, revision, record.timeMillis()));
        revision = record.revision();
        positions.add(new Position(record.index(), 0, revision, record.timeMillis()));
      }
    }
  }

  /// @param positions in any order
  /// @param silenceMillisMax the longest time between two positions while the cluster runs and its clock is steady
  static void requireCertain(List<Position> positions, long millis, long silenceMillisMax) throws IOException {
    List<Position> before = positions.stream().filter(each -> each.timeMillis() <= millis).toList();
    List<Position> after = positions.stream().filter(each -> each.timeMillis() > millis).toList();
    if (before.isEmpty() || after.isEmpty()) {
      return;
    }
    String time = Instant.ofEpochMilli(millis).toString();
    Comparator<Position> byTime = Comparator.comparingLong(Position::timeMillis).thenComparingLong(Position::index);
    Comparator<Position> byLog = Comparator.comparingLong(Position::index).thenComparing(byTime);
    Position reached = Collections.max(before, byLog);
    Position limit = Collections.min(after, byLog);
    if (reached.index() > limit.index()) {
      throw new IOException(
          "a clock was set back, so the state of " + time + " is uncertain: " + limit + " is followed by " + reached
              + ". Choose by revision");
    }
    Position earlier = Collections.max(before, byTime);
    Position later = Collections.min(after, byTime);
    if (earlier.timeMillis() != millis && later.timeMillis() - earlier.timeMillis() > silenceMillisMax) {
      throw new IOException(
          "the backup has no record of " + time + ": a clock has jumped, or the cluster or the store was down; the "
              + "nearest earlier moment is " + earlier + "; the nearest later moment is " + later);
    }
  }
}
