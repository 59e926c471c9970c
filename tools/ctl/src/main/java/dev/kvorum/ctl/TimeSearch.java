package dev.kvorum.ctl;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.ToolException;
import java.io.IOException;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/// Finds a revision at which a key range was as it was at some time.
///
/// The member may know only that this revision lies between two others. That is enough if the range has not changed
/// between them, or if a backup has the times of those changes. Otherwise the search refuses to guess.
final class TimeSearch {
  private final long millis;
  private long found;
  /// The first entry after the last change that is known to be earlier, if its own time does not decide.
  private @Nullable HistoryEntry doubt;

  private TimeSearch(long millis, long highest) {
    this.millis = millis;
    this.found = highest;
  }

  static long run(KeyHistory history, long millis, ServerTimes.Bounds bounds)
      throws ToolException, IOException, InterruptedException {
    TimeSearch search = new TimeSearch(millis, bounds.highest());
    history.changes(bounds.lowest() + 1, bounds.highest(), search::visit);
    if (search.doubt != null) {
      throw new ToolException(
          ExitStatus.ERROR,
          "the revision at " + ChangeTime.text(millis, ZoneId.systemDefault()) + " is unknown: " + reason(search.doubt)
              + ". Name a revision from `etcdctl history`, or add --backup-url");
    }
    return search.found;
  }

  private boolean visit(HistoryEntry entry) {
    if (entry instanceof HistoryEntry.Change change && change.time() != null) {
      if (change.time().latestMillis() <= millis) {
        doubt = null;
        return true;
      } else if (change.time().earliestMillis() > millis) {
        found = change.revision() - 1;
        return false;
      }
    }
    doubt = doubt == null ? entry : doubt;
    return true;
  }

  private static String reason(HistoryEntry entry) {
    return switch (entry) {
      case HistoryEntry.Gap gap -> "revisions " + gap.from() + " to " + gap.to() + " are not available";
      case HistoryEntry.Change change ->
          "revision " + change.revision()
              + (change.time() == null
                  ? " has no time"
                  : " was written within " + change.time().text(ZoneId.systemDefault()));
    };
  }
}
